//! The documented public items that commit 0cb4d98 added under `attestry::`, and the methods of its main types. If one
//! is gone, this file does not compile. Never remove a name.

items! {
    app::backends { Backends }
    app::database { DatabaseError Migrated connect migrate }
    app::fsck { fsck_on }
    cli::client::failure { Failure REFUSED SERVICE USAGE }
    cli::client::pin { Pin path_beside }
    disk { NamedFile read_folder }
    http::routes::cases { CaseShown }
    http::routes::releases::links { DOWNLOADS }
    keys { fingerprint possession_message }
    keys::file { sync_directory }
    log::lineage { read }
    service::export { CombinedPack PackScope }
    service::interview::accepted { NOT_READ TooManyReasons group_of listed rule_of }
    service::jobs { Job Runner Tick keep_calling keep_cosigning keep_finding keep_scanning keep_sending keep_stamping
        keep_up }
    service::policies { load_scan_rules_trusting }
    service::releases::agreements { AgreementTold Party }
    service::releases::uses { Lineage NamedError ReleaseOf UseTold named_members }
    service::releases::withdrawals { Withdrawal Withdrawals }
    store::duplicates { Ban BannedMark Duplicates FlaggedFile TextBan }
    store::legal::coverage { Coverage }
    store::legal::custodians { CustodianChange CustodianRecord Custodians NewCustodian Reminded }
    store::legal::parties { AnswerRecord CaseSpan CounterRecord Duplicates ExtensionRecord Mark MarkKind Parties
        PartyChange }
    store::legal::recipients { RecipientRecord RecipientState Recipients }
    store::legal::retention { DueProgram KeptSubmission Retention }
    store::legal::search { DueText FileSketch INDEXED_MARKS POSITION_BITS Progress Search Term TextTerms Texts
        UnreadTexts }
    store::notices { Alert NoticeRoute Notices }
    store::postgres { Address Audit Contents Database Imported Lease Nodes PostgresError SharedState Stores }
    store::releases::agreements { AgreementChange AgreementRecord Agreements }
    store::releases::notices { Alert NoticeRoute Notices }
    store::releases::recalls { Recalls ReleasedFor Unnotified }
    store::releases::uses { ConsumerChange ConsumerRecord RunMark Uses UsesOf }
    store::search { DueText FileSketch INDEXED_MARKS POSITION_BITS TextTerms Texts UnreadTexts }
    vault { move_root }
    webhook { Reply }
}

methods! { attestry::service::Service {
    combined_pack has_name_model issue_challenge names_for_review prepare redeem_challenge resend_about_case scan_turn
    scan_with_names send_combined_pack set_name_model
} }

methods! { attestry::cli::client::Client {
    drafts for_service_account put_draft resend_case_messages search_content upload_draft_file
} }

methods! { attestry::app::Application {
    close listen open open_on open_with_tick service
} }

methods! { attestry::app::Listening {
    base_url first_invitation reloader service trusting_provider_addresses trusting_provider_audiences
} }

methods! { attestry::app::backends::Backends {
    adopt bucket check database guard has_default_kek has_guard has_remote_guard has_remote_vault kek objects remembered
    take_database with_database
} }

methods! { attestry::store::postgres::Database {
    audit claim contents finish_import import join name open
} }

methods! { attestry::store::postgres::Address {
    note_backup parse snapshot
} }

methods! { attestry::store::postgres::Stores {
    close files keyring ledger
} }

methods! { attestry::store::postgres::Nodes {
    admit drop_expired enter get heartbeat is_purged last_backup leads lease note_purged others purge_due put redeem
    request_purge state
} }

methods! { attestry::log::Log {
    append checkpoint checkpoint_beyond close consistency head inclusion journal lineage origin receipt signers
    size_with snapshot stopped verifier_key
} }

methods! { attestry::vault::Vault {
    abandon_upload begin_upload check_file check_objects check_upload complete_upload content_of delete_unrecorded
    destroy_unrecorded_keys erase_files erase_submission erase_submissions existing_key file_reader file_record
    forget_keys hash_file not_destroyed note_carried_out oldest_epoch open open_file orders_carried_out put_many
    remember_keys rotate_keys seal_payload stored stored_bytes stored_parts submission_key upload_state
} }

methods! { attestry::service::jobs::Job {
    catch_up cosign index mail purge scan timestamps webhooks
} }

methods! { attestry::service::jobs::Runner {
    join_within new start
} }

methods! { attestry::service::jobs::Tick {
    every fire
} }

methods! { attestry::config::Storage {
    key_encryption_keys keyring ledger log_keys new vault
} }

methods! { attestry::http::problem::Problem {
    concise detail in_field is mend retry_after status
} }

methods! { attestry::service::ServiceError {
    is_unreachable
} }

methods! { attestry::cli::output::Failure {
    code
} }

methods! { attestry::disk::Disk {
    last_check note_check of room
} }
