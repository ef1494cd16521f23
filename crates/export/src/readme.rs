//! The page of a pack that is read first.

use attestry_proof::{custody::PayloadState, pack::Reader};

use super::{Dossier, VERSIONS_OMITTED};

/// What the pack is, what it shows, and how to check it.
pub(super) fn readme(dossier: &Dossier) -> String {
    let index = &dossier.index;
    let (events, statements) = (dossier.custody.events.len(), dossier.statements.len());
    let count =
        |state| dossier.custody.events.iter().filter(|event| event.payload == state).count();
    let (withheld, erased) = (count(PayloadState::Withheld), count(PayloadState::Erased));
    let left_out = match dossier.omits_versions() {
        true => format!(
            "{}\nEarlier versions: {VERSIONS_OMITTED}",
            left_out(index.reader, withheld, "No statement")
        ),
        false => left_out(index.reader, withheld, "Nothing"),
    };
    let mut natives = String::new();
    if !dossier.natives().is_empty() {
        natives += "files/        the native files of the submission";
        if dossier.versions().any(|it| it.superseded.is_some()) {
            natives += "; earlier versions are in SIDE-vN/";
        }
        natives += "\n";
        if index.reader.is_shown_all() {
            natives += "text/         if present, their extracted text, by SHA-256 hash\n";
        }
    }
    let records = match index.reader.is_shown_all() {
        true => {
            "records/      if present, further signed entries, which are not in the chain of custody\n"
        }
        false => "",
    };
    let timestamps = match dossier.timestamps.is_empty() {
        true => "",
        false => "timestamps/   trusted timestamp tokens (RFC 3161) and their checkpoints\n",
    };
    format!(
        "AUDIT PACK\n\
         \n\
         Submission    {subject}\n\
         Log           {origin}\n\
         Checkpoint    {size} entries, the last logged {as_of} by the service's clock\n\
         Root hash     {root}\n\
         Events        {events}, of which {erased} have been erased\n\
         {left_out}\n\
         \n\
         What this pack proves\n\
         \n\
         Each statement in statements/ was signed by the key that it names and is in the log at the\n\
         position in its file name. The log proves that the key's holder made the statement no later\n\
         than the first checkpoint that covers it. It does not prove that the statement is true. Only\n\
         the service asserts that there are no other statements about the submission.\n\
         \n\
         How to verify it\n\
         \n\
         Obtain the command-line tool and a trust file from a source other than this pack, then run:\n\
         \n\
         \x20   attestry verify pack.zip --trust FILE\n\
         \n\
         Alternatively, compare the hash of your copy of verify.html with the published one, open it\n\
         in a browser and drop the pack onto it. Both methods work offline.\n\
         \n\
         Contents\n\
         \n\
         pack.json     the hash of every file; pack.cose is the service's signature over it\n\
         statements/   {statements} statements with receipts and proofs (COSE, RFC 9052, 9942, 9995)\n\
         payloads/     the contents of the statements, named by SHA-256 hash\n\
         openings/     the manifests, with the data needed to prove each file\n\
         policies/     the policies and clause texts in force, by bundle hash\n\
         checkpoint    the latest checkpoint; first.checkpoint covers the first statement, and\n\
         \x20             consistency.json is the consistency proof between them\n\
         keys.json     key enrollments, rotations and revocations\n\
         custody.json  the chain of custody; also as a table (custody.csv) and a report (report.pdf)\n\
         {records}\
         {timestamps}\
         loadfile.dat  load file for review platforms (Concordance, UTF-8)\n\
         {natives}\
         certificate.pdf  a draft certificate of records; not signed, not filed\n\
         \n\
         pack.json, custody.*, report.pdf, certificate.pdf, loadfile.dat and this file are derived for\n\
         convenience. The evidence is the statements, payloads, proofs and checkpoints.\n",
        subject = index.subject,
        origin = index.origin,
        size = index.size,
        as_of = dossier.as_of,
        root = index.root,
    )
}

fn left_out(reader: Reader, withheld: usize, nothing: &str) -> String {
    match reader {
        Reader::Legal | Reader::Auditor => format!("{nothing} was withheld from the reader."),
        reader => format!(
            "Exported for: {}. The payloads of {withheld} events were withheld; their hashes are included.\n\
             Legal holds are not disclosed: an empty holds_in_force does not mean that there was none.",
            reader.as_str()
        ),
    }
}
