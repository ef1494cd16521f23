//! One suite for every ledger: what the port promises, whichever engine keeps it.

mod append;
mod candidates;
mod combinations;
mod cosignatures;
mod engine;
mod growth;
mod lifecycle;
mod matters;
mod nodes;
mod postgres;
mod preconditions;
mod records;
mod releases;
mod sessions;
mod standings;
mod timestamps;

use crate::support::postgres as cluster;
use engine::{Engine, Postgres, Sqlite};

/// Makes a test of each function for each engine.
macro_rules! suite {
    (both: $($tests:tt)+) => {
        suite! { on_sqlite, Sqlite: $($tests)+ }
        suite! { on_postgres, Postgres: $($tests)+ }
    };
    ($engine:ident, $type:ty: $($module:ident { $($test:ident),+ $(,)? })+) => {
        mod $engine {
            use super::*;
            $(mod $module {
                use super::*;
                $(
                    #[tokio::test(flavor = "multi_thread")]
                    async fn $test() {
                        super::super::$module::$test(&<$type as Engine>::fresh().await).await;
                    }
                )+
            })+
        }
    };
}

suite! { both:
    append {
        an_empty_ledger_has_no_head,
        entries_get_positions_in_order,
        a_statement_has_one_position,
        a_batch_is_found_by_its_name,
        nothing_new_makes_no_batch,
        a_batch_that_fails_leaves_nothing,
        entries_about_a_subject_come_in_pages,
        payloads_are_kept_with_their_entry,
        another_instance_reads_the_same,
        two_instances_append_at_once,
    }
    cosignatures {
        cosignatures_are_listed_by_checkpoint,
        a_conflict_stands_until_the_witness_signs_again,
        a_pack_keeps_the_cosignatures_that_its_position_had,
    }
    growth {
        tiles_and_edge_follow_the_tree,
        a_second_level_becomes_full,
    }
    lifecycle {
        states_match,
        due_public_statuses_match,
        work_lists_match,
        release_filters_match,
        legal_filters_match,
        preconditions_match,
        repeated_decisions_match,
        changes_match,
        a_quarantine_applies_within_its_batch,
    }
    matters {
        cases_and_orders_come_in_pages,
        a_withdrawal_is_due_a_case_until_it_has_one,
        a_time_is_made_longer_once_however_many_try,
        what_a_party_says_meanwhile_stops_a_step,
        what_is_left_in_a_case_is_what_nothing_stops,
        a_hold_keeps_what_is_unfinished_of_those_it_is_on,
    }
    preconditions {
        a_key_must_be_at_its_version,
        a_key_is_enrolled_once,
        a_submission_belongs_to_whoever_came_first,
        a_withdrawn_submission_accepts_what_may_follow,
        an_invitation_is_used_once,
        the_first_key_is_enrolled_when_nobody_is,
        an_administrator_remains,
        a_draft_belongs_to_whoever_began_it,
        a_policy_must_be_in_force,
        the_first_fact_that_fails_is_named,
        what_a_dropped_candidate_would_change_does_not_happen,
    }
    records {
        keys_are_listed_by_enrolment,
        submissions_are_listed_newest_first,
        staged_payloads_wait_for_their_statement,
        manifests_are_recorded_once,
        invitations_are_known_by_their_digest,
        open_invitations_are_listed,
        a_first_invitation_replaces_those_before,
        drafts_are_counted_until_their_statement,
        abandoned_drafts_are_found_until_they_are_cleared,
        token_ids_are_spent_once,
        policies_follow_each_other,
        a_ledger_answers_pings,
    }
    releases {
        what_is_cleared_is_chosen_in_pages,
        what_a_download_has_to_show_last_is_found,
        a_member_that_falls_away_stops_the_release,
        a_version_is_used_once,
    }
    sessions {
        a_session_is_found_by_its_secret_until_it_is_over,
        a_key_has_so_many_sessions,
        sessions_end_with_their_key,
        an_identity_is_one_person_s_until_that_person_is_erased,
    }
    standings {
        within_a_batch_the_last_word_counts,
        a_decision_is_due_after_an_accepting_review,
        new_rules_make_decisions_due_about_what_is_cleared,
        a_complete_submission_is_scanned_once_and_again_after_new_words,
        a_decision_rests_on_the_holds_and_cases_it_saw,
        a_hold_or_case_that_comes_keeps_a_decision_due,
        a_case_locks_what_it_opens_about_if_it_says_so,
        submissions_are_counted_by_status,
        what_stands_somewhere_is_found_there_and_nowhere_else,
    }
    timestamps {
        time_stamps_are_listed_newest_first,
        a_pack_keeps_the_time_stamps_that_its_position_had,
    }
}
