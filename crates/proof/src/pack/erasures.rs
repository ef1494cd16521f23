//! Whether what was destroyed was decided by one officer and agreed to by another.

use std::collections::{BTreeMap, HashMap};

use super::{KeyHistory, PackFault};
use crate::{
    cose::SignedStatement,
    hash::Hash,
    payload::{
        Payload,
        case::CaseState,
        erasure::ErasureOrdered,
        fields::{Digest, KeyId},
    },
};

/// Holds every order to erase against the statements that it rests on. Who the officers are nobody is
/// told, so their keys count: those that took over from one another are one officer's.
pub(super) fn check(
    statements: &BTreeMap<u64, SignedStatement>,
    payloads: &BTreeMap<u64, Payload>,
    keys: &KeyHistory,
) -> Result<(), PackFault> {
    let orders = payloads.iter().filter_map(|(at, payload)| match payload {
        Payload::ErasureOrdered(said) => Some((*at, said.body())),
        _ => None,
    });
    let orders: Vec<(u64, &ErasureOrdered)> = orders.collect();
    if orders.is_empty() {
        return Ok(());
    }
    let positions: HashMap<Hash, u64> =
        statements.iter().map(|(at, statement)| (statement.leaf_hash(), *at)).collect();
    let said = |leaf: Digest| {
        let at = positions.get(&leaf.0)?;
        let signer = KeyId(statements.get(at)?.header().issuer);
        Some((keys.first_key(signer), payloads.get(at)?))
    };
    for (index, order) in orders {
        // A restore repeats a journaled order whose case is lost. It rests on the succession.
        if said(order.approval).is_some_and(|(_, approval)| approval.succession().is_some()) {
            continue;
        }
        let (Some((first, decision)), Some((second, approval))) =
            (said(order.decision), said(order.approval))
        else {
            return Err(PackFault::Unapproved { index });
        };
        if !agree(order, decision, approval) {
            return Err(PackFault::Unapproved { index });
        }
        if first == second {
            return Err(PackFault::OneOfficer { index });
        }
    }
    Ok(())
}

/// Whether an order, a decision and an approval are of one case and about one another.
fn agree(order: &ErasureOrdered, decision: &Payload, approval: &Payload) -> bool {
    let (Payload::CaseStep(decision), Payload::CaseApproval(approval)) = (decision, approval)
    else {
        return false;
    };
    let (decision, approval) = (decision.body(), approval.body());
    matches!(decision.to, CaseState::Upheld | CaseState::PartlyUpheld)
        && decision.case == order.case
        && approval.case == order.case
        && approval.approves == order.decision
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::{
        cose::{Header, Subject, UnsignedStatement, statement::Algorithm},
        key::Thumbprint,
        pack::KeyChange,
    };

    const STEP: &str = include_str!("../../../../tests/fuzz/corpus/payload/case-step.json");
    const APPROVAL: &str = include_str!("../../../../tests/fuzz/corpus/payload/case-approval.json");
    const ORDER: &str = include_str!("../../../../tests/fuzz/corpus/payload/erasure-ordered.json");
    const SERVICE: u8 = 9;

    #[derive(Default)]
    struct Said {
        statements: BTreeMap<u64, SignedStatement>,
        payloads: BTreeMap<u64, Payload>,
    }

    impl Said {
        /// Adds a payload in which some fields are these, signed by a key; answers with its leaf hash.
        fn add(&mut self, signer: u8, text: &str, changes: &[(&str, Value)]) -> Value {
            let mut value: Value = serde_json::from_str(text).unwrap();
            for (pointer, new) in changes {
                *value.pointer_mut(pointer).unwrap() = new.clone();
            }
            let payload = Payload::parse(value.to_string().as_bytes(), true).unwrap();
            let header = Header {
                algorithm: Algorithm::EdDsa,
                issuer: key(signer).0,
                subject: payload.subject().unwrap_or(Subject::Key(key(signer).0)),
                audience: "log.example/one".to_owned(),
                issued_at: 1_772_366_400,
                content_type: payload.kind().content_type(),
            };
            let unsigned = UnsignedStatement::new(header, Hash::of(&payload.to_bytes())).unwrap();
            // Whoever checks signatures does that before.
            let statement = unsigned.attach([0; 64]);
            let (at, leaf) = (self.statements.len() as u64, statement.leaf_hash());
            self.statements.insert(at, statement);
            self.payloads.insert(at, payload);
            json!(leaf.to_hex())
        }
    }

    fn key(byte: u8) -> KeyId {
        KeyId(Thumbprint(Hash([byte; 32])))
    }

    fn rotated(from: u8, to: u8) -> KeyHistory {
        let change = KeyChange {
            index: 0,
            event: "key-rotated".to_owned(),
            key: Some(key(to)),
            public_key: None,
            ended: Some(key(from)),
            replaces: None,
            program: None,
            roles: vec![],
            reason: String::new(),
        };
        KeyHistory { schema: String::new(), changes: vec![change] }
    }

    /// What is found where one key decides and another agrees to what is said to be decided.
    fn found(
        (decider, second): (u8, u8),
        (state, approves): (&str, Option<Value>),
        keys: &KeyHistory,
    ) -> Result<(), PackFault> {
        let mut said = Said::default();
        let decision = said.add(decider, STEP, &[("/body/to", json!(state))]);
        let approves = approves.unwrap_or_else(|| decision.clone());
        let approval = said.add(second, APPROVAL, &[("/body/approves", approves)]);
        let rests_on = [("/body/decision", decision), ("/body/approval", approval)];
        said.add(SERVICE, ORDER, &rests_on);
        check(&said.statements, &said.payloads, keys)
    }

    #[test]
    fn it_takes_two_officers_to_destroy() {
        let none = KeyHistory { schema: String::new(), changes: vec![] };
        assert_eq!(found((1, 2), ("upheld", None), &none), Ok(()));
        assert_eq!(found((1, 2), ("partly-upheld", None), &rotated(3, 2)), Ok(()));
        let alone = Err(PackFault::OneOfficer { index: 2 });
        assert_eq!(found((1, 1), ("upheld", None), &none), alone);
        // Nor does a second key of one officer make two.
        assert_eq!(found((1, 2), ("upheld", None), &rotated(1, 2)), alone);
        assert_eq!(found((2, 1), ("upheld", None), &rotated(1, 2)), alone);
    }

    #[test]
    fn an_order_rests_on_a_decision_and_on_agreement_to_that_very_one() {
        let none = KeyHistory { schema: String::new(), changes: vec![] };
        let unapproved = Err(PackFault::Unapproved { index: 2 });
        let other = Some(json!("ab".repeat(32)));
        assert_eq!(found((1, 2), ("upheld", other), &none), unapproved);
        assert_eq!(found((1, 2), ("rejected", None), &none), unapproved);
        let mut said = Said::default();
        said.add(SERVICE, ORDER, &[]);
        let unknown = check(&said.statements, &said.payloads, &none);
        assert_eq!(unknown, Err(PackFault::Unapproved { index: 0 }));
        assert_eq!(check(&said.statements, &BTreeMap::new(), &none), Ok(()));
    }
}
