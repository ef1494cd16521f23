//! Every public item that commit 3f05c2b had under `attestry::`, and the methods of its two largest types. If one is
//! gone, this file does not compile. Never remove a name.

macro_rules! items {
    ($($($module:ident)::+ { $($item:ident)+ })+) => {
        $(const _: () = {
            use attestry::$($module)::+ as module;
            $({
                #[allow(unused_imports)]
                use module::$item;
            })+
        };)+
    };
}

macro_rules! methods {
    ($type:ty { $($method:ident)+ }) => {
        const _: () = { $(let _ = <$type>::$method;)+ };
    };
}

items! {
    app { Application Listening StartError start }
    app::fsck { FsckError Report fsck }
    app::reload { ReloadError Reloaded Reloader }
    assets { NamedFile policies read_folder samples }
    cli { run }
    cli::answers { Answers FileError MAX_ANSWERS_BYTES parse }
    cli::client { Client Part }
    cli::output { Failure Output REFUSED SERVICE USAGE }
    cli::pin { Caller Pin path_beside }
    cli::submit { Arguments Prepared SearchOptions Searched Submission Submitted finish prepare run sign write_context }
    clock { Clock SystemClock }
    config { DEFAULT_ORIGIN Identity Listen Storage }
    disk { Disk LastCheck Room }
    entropy { Entropy OsEntropy random_bytes random_uuid }
    export { Dossier Native TimeBound TimeStamp TypesetError shows shows_file_lists }
    export::archive { OpenFile PackWriter }
    export::card { Card KINDS kind_of }
    export::certificate { ASKED Asked Said filled }
    export::croissant { Listing croissant }
    export::lineage { Lineage Place TITLES lineage_file }
    export::page { custody_page }
    export::provenance { Origins provenance }
    export::timeline { escape timeline timeline_file }
    export::verifier { content_policy key_library library list_library page script statement_library }
    http { App AppState EntriesAccess NO_ROUTE REQUEST_TIMEOUT open router router_beside router_with wants_page }
    http::auth { BODY_BYTES_MAX Caller Claims Possession SignedBody TOKEN_LIFETIME_S_MAX TOKEN_TYPE Vouched
        content_digest parse_content_digest read_body require_digest }
    http::limits { Admission BodyUse Limits }
    http::link_rate { DOWNLOADS_AT_ONCE LinkRate }
    http::metrics { install }
    http::notice_rate { NoticeQuota NoticeRate }
    http::oidc { Begun CALLBACK_PATH Oidc OidcError OidcSetupError Returned SIGN_IN_SECONDS_MAX VouchedFor Wish }
    http::oidc::fetch { AddressError Fetch FetchError require_confidential }
    http::oidc::settings { ClientSecret Grant OidcSettings SettingsError }
    http::problem { ConciseProblem DecidedBy Mend Problem }
    http::purpose { PurposeQuery session_method }
    http::routes { packs scrapi tlog }
    http::routes::agreements { AgreementInfo AgreementRequest AgreementSet }
    http::routes::attached { to_be_saved }
    http::routes::beforehand { SEARCHED_BYTES_MAX SEARCHED_FILES_MAX }
    http::routes::cases { AlikeInfo AnswerInfo CaseDetails CaseInfo CaseOpenedInfo ClockInfo ExtensionInfo ListInfo
        OpenCaseRequest SubmittersNoticeInfo }
    http::routes::clearance { ClearAnswer ClearRequest }
    http::routes::cosignatures { CosignatureInfo CosignedCheckpoint }
    http::routes::entries { EntryInfo }
    http::routes::files { FilesMissing FilesQuestion }
    http::routes::holds { CustodianInfo HoldInfo }
    http::routes::key_changes { ReplaceRequest RevokeRequest RotateRequest }
    http::routes::keys { EnrollAnswer EnrollRequest InvitationInfo InviteAnswer InviteRequest KeyInfo PersonRequest
        enrolment_link invited parse_thumbprint }
    http::routes::links { DOWNLOADS LinkInfo LinkRequest }
    http::routes::log { About ClauseSetInfo Consistency }
    http::routes::messages { MessageInfo }
    http::routes::notices { AffectedRelease CaseStateInfo NOTICE_BYTES_MAX NoticeAnswer NoticeRequest PublicCaseInfo
        too_many }
    http::routes::oidc { SignInAnswer SignInInvitation }
    http::routes::operations { ailment }
    http::routes::parties { AnswerRequest AskedFieldInfo CounterFormInfo CounterNoticeInfo FollowedCaseInfo OwnCaseInfo
        QuestionInfo ReasonsInfo SaidInfo }
    http::routes::policies { ClauseInfo ExplainAnswer ExplainRequest HolderInfo PolicyFileInfo PolicyVersionInfo
        RequestInfo ResignInfo RuleInfo TargetInfo WorkInfo }
    http::routes::programs { MemberInfo OpenRequest ProgramInfo }
    http::routes::recipients { AskedInfo EscalateRequest EscalationInfo RecipientInfo RemovalInfo }
    http::routes::register { FormFieldInfo NoticeFormInfo YearInfo }
    http::routes::releases { ReleaseInfo ReleaseRequest make }
    http::routes::retention { DueInfo RetentionInfo RetentionRequest RetentionSet }
    http::routes::searches { FoundInfo SearchAnswer SearchRequest }
    http::routes::sessions { ChallengeAnswer ChallengeRequest SessionAnswer SessionInfo }
    http::routes::statements { BULK_BYTES_MAX BULK_STATEMENTS_MAX BulkResult Registered }
    http::routes::submissions { CustodyInfo ManifestInfo ManifestRequest SubmissionInfo submission_id }
    http::routes::timestamps { TimeStampInfo }
    http::routes::uses { ArrivalInfo LineageInfo ReleaseLineage ReleaseName RunQuestion UseInfo }
    http::routes::webhooks { WebhookInfo WebhookRequest }
    http::routes::withdrawals { WithdrawalInfo WithdrawalsInfo }
    http::server { ListenError Listener TlsFiles }
    http::session { CSRF_HEADER SESSION_COOKIE SameSite acts cookie form_token no_session_cookie reader set_cookie
        signs_out }
    keys { LocalSigner LogSigners SignError Signer }
    keys::file { KeyFileError create create_private_directory generate read read_or_create read_protected write }
    keys::passphrase { PASSPHRASE_CHARACTERS_MIN Passphrase }
    keys::protected { ProtectionError }
    log { Log LogError Logged Open OpenError Published Snapshot Stopped fingerprint }
    log::fsck { Extent FINDINGS_KEPT_MAX Finding Findings Leaf PAGE_LEAVES TreeCheck extent }
    log::guard { FileGuard Guard GuardError lock_directory }
    log::journal { FileJournal Journal JournalError JournalFault JournalRecord encode parse }
    mail { Courier Delivery MailSetupError Outgoing }
    mail::settings { MailSettings MailSettingsError Security }
    ocr { Tesseract engine }
    raster { DrawError OfficeError OfficeProgram PageDrawer Pages Size answer confine }
    service { Service ServiceError judge manifests read revoke }
    service::access { Stated }
    service::agreements { AgreementTold Party }
    service::archive { LoggedPolicies }
    service::authorize { Action Refusal Thing }
    service::beforehand { Busy Turn }
    service::cases { ANSWERS_MAX ATTACHED_BYTES_MAX ATTACHED_MAX AlikeCase Answer Arrival AttachedFile
        COUNTER_NOTICES_MAX CaseClock CaseOnBoard CaseTold CounterForm CounterTold ExtensionTold FieldFault FieldNeed
        FollowedCase FormField NextStep Notice NoticeForm NoticeReceived OwnCase PublicCase Question SAME_NOTICES_MAX
        StepTold YearOfCases read_list write_list }
    service::cases::notice { Arrival FIELD_BYTES_MAX FILES_MAX Notice NoticeReceived }
    service::clear { Decided }
    service::compare { Change ChangeKind Compared Difference LinesChanged is_history }
    service::custodians { CustodianTold Reached }
    service::custody { CUSTODY_EVENTS_MAX CustodyEvent }
    service::drafts { ABANDONED_AFTER_S DRAFTS_MAX Swept }
    service::enroll { INVITATION_SECONDS Invited OPERATIONS SIGNED_IN_INVITATION_SECONDS }
    service::envelopes { EnvelopeError Office answers electronic_signature reference text texts_named tool }
    service::erase { KEY_BACKUPS_KEPT_DAYS }
    service::error { ServiceError }
    service::explain { Explained Holder Named Question Situation Target Work }
    service::export { PackContent PackRequest }
    service::fsck { Checked LogKeys Progress Subject check }
    service::genesis { genesis policies_digest policy_version }
    service::growth { Growth }
    service::holds { HoldTold Holds what_somebody_has }
    service::interview { Answers AnswersError Context Earlier }
    service::interview::earlier { Before Newest answers_of }
    service::interview::report { ReportError SearchReport category_of channels_of denied denies }
    service::members { PROFILE_TEXT_BYTES_MAX PersonProfile }
    service::outbox { Addressee GIVE_UP_AFTER_S Round keep_sending }
    service::own_ids { is_own_id own_id }
    service::policies { Policies PoliciesError PolicyFileBytes load_scan_rules }
    service::programs { NewProgram ProgramProfile }
    service::recipients { Escalation NAMED_MAX RECIPIENTS_MAX RecipientTold Removal SeenTo }
    service::register { ISSUED_AT_AGE_MAX_S ISSUED_AT_AHEAD_MAX_S }
    service::releases { Begun Download LINK_SECONDS LINK_SECONDS_MAX MEMBERS_PER_PAGE NewRelease OpenedLink RELEASES_MAX
        ReleaseLink ReleaseTold Selection SelectionError }
    service::retention { AHEAD_DAYS CASE_SUBMISSIONS_MAX LOOK_EVERY_S RetentionTold }
    service::review { Attested ForReview FoundInFile ScanTold Sides }
    service::rotate { possession_message }
    service::scan { THRESHOLD keep_scanning }
    service::sealing { record_id sealed_under sealing_id }
    service::search { Found LookedFor Place Searched findable_states keep_finding }
    service::sessions { CHALLENGE_SECONDS_MAX Challenge OpenedSession SESSIONS_OF_KEY_MAX SESSION_IDLE_SECONDS_MAX
        SESSION_SECONDS_MAX SessionSecret }
    service::show { Content FileShown SHOWN_FILE_BYTES_MAX }
    service::sign_in { ProviderIdentity SignedIn }
    service::state { state }
    service::status { keep_up }
    service::storage { StorageTold }
    service::tickets { Tickets }
    service::timestamps { Attempts keep_stamping time_bound }
    service::uses { Lineage NamedError ReleaseOf USES_MAX UseTold named_members }
    service::webhooks { WebhookTold keep_calling }
    service::withdrawals { Withdrawal Withdrawals }
    service::witnesses { WitnessTold keep_cosigning }
    settings { SettingsFault beside bytes filled read secret }
    store::agreements { AgreementChange AgreementRecord Agreements }
    store::audit { After CosignaturesAudit KeyringAudit LedgerAudit MattersAudit OBJECTS_PER_QUESTION PeopleAudit Place
        RawAcceptance RawAgreement RawApproval RawBatch RawCase RawConsumer RawCosignature RawEntry RawErasure RawFile
        RawHead RawHold RawKey RawManifest RawMember RawObjectKey RawPayload RawPolicy RawPolicyFile RawProfile
        RawRelease RawReview RawStaged RawStanding RawSubmission RawTimestamp RawUpload ReleasesAudit Rows
        TimestampsAudit }
    store::cosignatures { ConflictRecord CosignatureRecord Cosignatures }
    store::custodians { CustodianChange CustodianRecord Custodians NewCustodian Reminded }
    store::effects { Effect Precondition }
    store::files { Begun Files FilesError ObjectId PackedFile Part PartOutcome Place StoredFile Upload }
    store::keyring { Epoch Keyring KeyringError Rewrapped SubmissionKeyState WrappedObjectKey WrappedSubmissionKey }
    store::ledger { AppendError Appended AttestationSet BATCH_ENTRIES_MAX BatchId BatchRecord Candidate DraftOutcome
        DraftRecord Effect EntryRecord Head Invitation KeyRecord Ledger ManifestRecord Outcome PayloadRecord
        Precondition PublicWord PurposeSet Review Role Roles STAGED_SECONDS_MAX StoreError StoredPayload
        SubmissionRecord subject_bytes }
    store::legal { CaseApprovalRecord CaseOutcome CaseRecord ConcernedSubmission ErasureCounts ErasureRecord Held
        HoldRecord Legal MattersOn OpenCase }
    store::outbox { Attempt Channel MessageRecord MessageState NewMessage Outbox OutboxChange SealedMessage }
    store::parties { AnswerRecord CaseSpan CounterRecord Duplicates ExtensionRecord Mark MarkKind Parties PartyChange }
    store::people { ApprovalRecord People PersonRecord PolicyRecord ProgramRecord WorkFilter }
    store::recipients { RecipientRecord RecipientState Recipients }
    store::records { AttestationSet DraftOutcome DraftRecord Invitation KeyRecord ManifestRecord PublicWord PurposeSet
        Review Role Roles SubmissionRecord }
    store::releases { MemberRecord ReleaseDraft ReleaseRecord Releases WordRecord }
    store::retention { DueProgram KeptSubmission Retention }
    store::search { Progress Search Term }
    store::sessions { Moment SessionMethod SessionRecord Sessions }
    store::sqlite::audit { AuditError SqliteKeyringAudit SqliteLedgerAudit }
    store::sqlite::files { SqliteFiles }
    store::sqlite::keyring { SqliteKeyring }
    store::sqlite::ledger { SqliteLedger }
    store::sqlite::pool { PoolRole open }
    store::timestamps { TimestampRecord Timestamps }
    store::uses { ConsumerChange ConsumerRecord RunMark Uses UsesOf }
    store::webhooks { WebhookRecord Webhooks }
    timestamp { Authority AuthorityError Stamped }
    timestamp::settings { TimestampSettings TimestampSettingsError }
    vault { DataKey EnvelopeError FILE_BYTES_MAX FileKek FileReader FileStream KekError KeyEncryption KeysError
        ObjectError PACKED_FILES_MAX PACKED_FILE_BYTES_MAX PACK_BYTES_MAX PARTS_MAX PART_BYTES_MAX PAYLOAD_BYTES_MAX
        PAYLOAD_OVERHEAD_BYTES PayloadError StoredPart SubmissionKey UploadError UploadState Vault VaultError VaultParts
        local_objects open_payload remove_unfinished seal_payload }
    web { router }
    webhook { AddressError Answer Caller Notice Reach Secret }
    witness { Answer Cosigned ReplyError Witness WitnessError }
    witness::settings { WITNESSES_MAX WitnessAddress WitnessSettings WitnessSettingsError }
}

methods! { attestry::service::Service {
    acknowledge_removal agreement amendable answer_by_link answer_challenge archived_policies attach_by_link
    attached_file audit_pack authorize authorize_with board_of_cases call_due cancel_invitation case case_by_link cases
    cases_about catch_up challenge checkpoint clear close coming_due compare_files cosign_due cosigned_checkpoint
    create_release custody destroy_unstated download_by_link download_release end_rounds end_session enroll enter_notice
    entry erase_due escalate_recipient explain_decision faults_in faults_in_objection follow_cases follow_log for_review
    forget_member found_to_hold ground_titles growth hold holders holds invitations invite invite_first_admin
    invite_person invited is_contradicted is_theirs keep_list key keys_called keys_of_program known_person last_custody
    ledger lineage link_release link_to_pass_on listed_files log members members_of_release messages_about_case names_of
    new newest_about newest_withdrawals next_steps notice_forms now objection_fields open_case_for open_cases open_link
    open_payload open_program open_retention_cases open_sealed open_session opened_programs own_statements
    own_submissions page payload_of picture policies policy_file policy_versions prepare_submission programs proof_file
    public_cases public_payload record_downloads record_manifest refuse_erased refuse_erased_here register
    register_policies register_webhook release releases remind_custodians removals remove_webhook replace_lost
    replay_journal require_approved require_invitation require_link revoke rotate said_before scan_due search_beforehand
    search_sealed send_due send_pack send_release session sessions_of set_agreement set_retention show_file sign_in
    signed_last size_of_release stage_payload stamp_due storage submission_for sweep take_back_erased take_notice time
    told_in_case uses uses_in_case uses_of_release valid_key vault webhook with_disk with_office_program
    with_page_drawer with_picture_reader with_witnesses withdrawals witnesses work_list would_take writable_submission
    years_of_cases
} }

methods! { attestry::cli::client::Client {
    about agreement answer_notice attach_to_notice attached_file base case case_messages cases cases_about checkpoint
    checkpoint_for clause_text clear coming_due consistency create_release custody enroll explain file follow_notice
    for_purpose hold holds invite keep_case_list keys lineage members missing_files new open_case open_program origin
    pack payload pin pinned programs public_payload put_manifest register release releases removals replace revoke
    rotate send_files send_notice send_part set_agreement set_retention signer submission transparent_statement
    upload_offset uses with_key witnessed work_list
} }
