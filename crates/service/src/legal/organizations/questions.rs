//! Names that may or may not be those of a recorded organization. Only an officer can say, and both answers are kept.

use attestry_api::legal::organizations::{NameQuestion, NameQuestions};
use attestry_drafting::organizations::is_same_spelling;
use attestry_proof::{
    payload::access::{AccessAct, AccessObject},
    record::Organization,
};
use attestry_store::ledger::KeyRecord;
use futures_util::future::try_join_all;

use crate::{
    ServiceError, boxed,
    intake::organizations::{Registry, is_unrelated},
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
    },
    legal::{LegalService, holds::programs_of},
};

/// Most excluded names that one request compares with the declared ones.
const COMPARED_MAX: usize = 50;

impl LegalService {
    /// The open questions about those organizations of an officer's program that `is_wanted` selects by name.
    #[boxed]
    pub async fn name_questions(
        &self,
        officer: &KeyRecord,
        is_wanted: &(dyn Fn(&str) -> bool + Sync),
        stated: &Stated,
    ) -> Result<NameQuestions, ServiceError> {
        self.kernel.authorize(
            Some(officer),
            Action::HandleCases,
            Thing::Program(&officer.program),
        )?;
        let registry = self.intake.registry().await?;
        let Some(directory) = registry.programs.get(&officer.program) else {
            return Ok(NameQuestions::default());
        };
        let (mut open, mut room) = (NameQuestions::default(), COMPARED_MAX);
        for organization in directory.all().filter(|it| is_wanted(&it.name)) {
            // Two records are asked about once.
            let others = organization.own_names().flat_map(|name| directory.related(name));
            for other in others.filter(|it| {
                it.name != organization.name
                    && (it.name > organization.name || !is_wanted(&it.name))
            }) {
                ask(
                    &mut open,
                    organization,
                    &other.name,
                    registry.excludes(&officer.program, &other.name),
                );
            }
            if !registry.excludes(&officer.program, &organization.name) {
                continue;
            }
            let names = Vec::from_iter(organization.all_names().take(room));
            open.not_compared += usize::from(names.len() < organization.all_names().count());
            room -= names.len();
            Box::pin(self.ask_about_declared(
                officer,
                &registry,
                (organization, &names),
                &mut open,
                stated,
            ))
            .await?;
        }
        Ok(open)
    }

    /// Asks about the declared names that resemble these without being excluded, or differ only in their legal form.
    /// Each one's submission is logged as viewed.
    async fn ask_about_declared(
        &self,
        officer: &KeyRecord,
        registry: &Registry,
        (organization, names): (&Organization, &[&str]),
        open: &mut NameQuestions,
        stated: &Stated,
    ) -> Result<(), ServiceError> {
        let mut noting = Vec::new();
        for name in names {
            let program = programs_of(&officer.program);
            let mut found = Box::pin(self.declared_similar(program, name)).await?;
            found.retain(|(_, declared, _)| !registry.excludes(&officer.program, declared));
            found.extend(Box::pin(self.declared_in_other_forms(program, name)).await?);
            for (_, declared, submission) in found {
                if let Some(submission) = submission
                    && !names.iter().any(|it| is_same_spelling(it, &declared))
                    && ask(
                        open,
                        organization,
                        &declared,
                        registry.excludes(&officer.program, &declared),
                    )
                {
                    noting.push(self.kernel.note_access(
                        officer,
                        submission,
                        (AccessAct::View, AccessObject::Record),
                        stated,
                    ));
                }
            }
        }
        try_join_all(noting).await.map(drop)
    }
}

/// Adds a question unless it is asked or answered already, and returns whether it did.
fn ask(
    open: &mut NameQuestions,
    organization: &Organization,
    name: &str,
    is_excluded: bool,
) -> bool {
    let is_asked = open
        .questions
        .iter()
        .any(|it| it.organization == organization.name && is_same_spelling(&it.name, name));
    let is_new = !is_asked && !is_unrelated(organization, name);
    open.questions.extend(is_new.then(|| NameQuestion {
        organization: organization.name.clone(),
        name: name.to_owned(),
        is_excluded,
    }));
    is_new
}
