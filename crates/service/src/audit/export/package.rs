//! A response package: the combined pack of a case, with the rest of the matter in a directory that the signed index covers.

use std::io::{self, Write};

use attestry_export::{
    archive::PackWriter,
    certificate,
    response::{Audience, DIRECTORY},
};
use attestry_proof::{
    format::FormatVersion,
    pack::{Reader, combined::CombinedIndex},
    size::TreeSize,
};
use attestry_store::ledger::KeyRecord;
use attestry_store::sets::try_in_sets;
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{CombinedPack, PackRequest, PackScope, scope::refused};
use crate::{
    ServiceError,
    audit::AuditService,
    boxed,
    kernel::access::Stated,
    legal::cases::response::{Depth, Package, STATUS_PROOFS_MAX},
};

/// Which package of a case is wanted.
#[derive(Clone, Copy, Debug)]
pub struct PackageRequest {
    /// Whether it is for the other side, instead of the operator's counsel.
    pub is_for_claimant: bool,
    /// Whether the claimant's package has only the submissions' public statuses.
    pub is_compact: bool,
    /// Whether the submissions' files are included.
    pub natives: bool,
    /// The log size for the submissions' packs. The matter is always as it is now.
    pub at: Option<TreeSize>,
    /// The default is the log's.
    pub format: Option<FormatVersion>,
}

impl AuditService {
    /// Authorizes a package, and gathers its matter.
    #[boxed]
    pub async fn response_package(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        request: PackageRequest,
        stated: &Stated,
    ) -> Result<CombinedPack, ServiceError> {
        let PackageRequest { is_for_claimant, is_compact, natives, at, format } = request;
        if is_for_claimant && natives {
            return Err(refused("the claimant's package never has the submissions' files; export it without native files".to_owned()));
        }
        let (audience, reader) = if is_for_claimant {
            (Audience::Claimant, Reader::Public)
        } else {
            (Audience::Counsel, Reader::Legal)
        };
        let depth = match (is_compact && is_for_claimant, natives) {
            (true, _) => Depth::Statuses,
            (false, false) => Depth::Records,
            (false, true) => Depth::Files,
        };
        let matter = Box::pin(self.legal.package(caller, case, audience, depth)).await?;
        let step = self.kernel.case_record(case).await?.step;
        if is_for_claimant && at.is_some_and(|at| at.0 <= step.0) {
            return Err(refused(format!(
                "the claimant's package describes the case as it is now, and its last step is entry {step}; export it without an earlier log size"
            )));
        }
        if matter.response.cover_letter.as_ref().is_some_and(|it| it.is_outdated) {
            let reason = "the case has changed since it was saved; check it against the new draft, and save it again on the case's page or with `attestry case reply`";
            return Err(ServiceError::Malformed {
                what: "cover letter",
                reason: reason.to_owned(),
            });
        }
        if let Some(name) = &matter.disclosed_name {
            let reason = format!(
                "the cover letter, a description or the case's history mentions {name:?}, which is withheld; remove it from the letter and the descriptions, or name that recipient"
            );
            return Err(ServiceError::Malformed { what: "reply", reason });
        }
        Box::pin(self.prepare_pack(
            format,
            caller,
            PackScope::Case(case),
            PackRequest { reader, natives, at },
            stated,
            Some(matter),
        ))
        .await
    }

    /// Adds the matter to an archive that has the rest of the evidence. It blocks.
    pub(super) fn write_matter(
        &self,
        matter: &Package,
        mut index: CombinedIndex,
        archive: &mut PackWriter<impl Write>,
        runtime: &Handle,
    ) -> io::Result<()> {
        let Package { response, certificate, documents, reports, .. } = matter;
        let path = |name: &str| format!("{DIRECTORY}{name}");
        archive.add(&path("response.pdf"), &response.to_pdf().map_err(io::Error::other)?)?;
        if response.exposure.is_some() {
            archive.add(&path("exposure.csv"), &response.exposure_csv()?)?;
        }
        if let Some((certificate, findings)) = certificate {
            archive.add(
                &path("certificate.pdf"),
                &certificate.to_pdf_with(findings).map_err(io::Error::other)?,
            )?;
        }
        for (place, sha256) in documents {
            let bytes = runtime
                .block_on(self.legal.small(response.case, *sha256))
                .map_err(io::Error::other)?;
            archive.add(
                place,
                &bytes.ok_or_else(|| io::Error::other("an attachment of the case is missing"))?,
            )?;
        }
        for (place, bytes) in reports {
            archive.add(place, bytes)?;
        }
        index.files = archive.written();
        let ids = Vec::from_iter(index.members().take(STATUS_PROOFS_MAX).map(|(id, _)| id.0));
        let proofs = runtime.block_on(try_in_sets(ids.iter().map(|id| self.status_proof(*id))));
        for (id, proof) in ids.iter().zip(proofs.map_err(io::Error::other)?) {
            archive.add(&path(&format!("status/{id}.cose")), &proof)?;
        }
        index.files = archive.written();
        archive.add(
            &path("declaration.pdf"),
            &certificate::for_case(response.case, &index, response.issued_at)
                .map_err(io::Error::other)?,
        )
    }
}
