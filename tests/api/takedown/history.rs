//! Whoever keeps every row, WAL record and object that was ever written, and has today's keys, learns nothing erased.
//!
//! The search decrypts by the formats in docs/reference/formats.md, without the vault.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    sync::Arc,
};

use attestry::{
    config::Storage,
    entropy::OsEntropy,
    service::own_ids::own_id,
    store::keyring::{Epoch, files_key_id},
    vault::{FileKek, KeyEncryption as _},
};
use attestry_proof::hash::Hash;
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::Value;
use sqlx::{AssertSqlSafe, Connection as _, PgConnection};
use uuid::Uuid;

use super::{Scene, erasure::Storehouse};
use crate::api::{
    postgres::Cluster,
    support::{Server, Work, engine},
};

const ADDRESS: &str = "owner@example.org";

/// Sizes that nothing else in the database has. The last is of a file that is erased by itself.
const SIZES: [usize; 3] = [70_001, 9_103, 20_011];

type Key = [u8; 32];

/// Every version of every row, kept by triggers, and the WAL, kept by a replication slot.
struct History {
    connection: PgConnection,
    /// Names the schema that holds the rows, and the slot.
    name: String,
    storage: Storage,
}

impl History {
    async fn begin(server: &Server) -> Self {
        let storage = Storage::new(server.directory.path().join("data"), None);
        let schema = engine::schema_of(&storage).unwrap();
        let connection = PgConnection::connect(&schema.url()).await.unwrap();
        let name = format!("history_{}", schema.0);
        let mut history = Self { connection, name: name.clone(), storage };
        history.run(format!("SELECT pg_create_physical_replication_slot('{name}', true)")).await;
        let keep = format!(
            "CREATE SCHEMA {name}; CREATE TABLE {name}.versions (source text, version text);
             CREATE FUNCTION {name}.keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                 INSERT INTO {name}.versions VALUES (TG_TABLE_NAME, to_jsonb(NEW)::text); RETURN NULL;
             END $$"
        );
        history.run(keep).await;
        const TABLES: &str =
            "SELECT tablename::text FROM pg_tables WHERE schemaname = current_schema()";
        let tables: Vec<String> =
            sqlx::query_scalar(TABLES).fetch_all(&mut history.connection).await.unwrap();
        for table in tables {
            let watch = format!(
                "CREATE TRIGGER keep AFTER INSERT OR UPDATE ON {table} FOR EACH ROW EXECUTE FUNCTION {name}.keep();
                 INSERT INTO {name}.versions SELECT '{table}', to_jsonb(whole_row)::text FROM {table} AS whole_row"
            );
            history.run(watch).await;
        }
        history
    }

    async fn run(&mut self, sql: String) {
        sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut self.connection).await.unwrap();
    }

    async fn rows(&mut self) -> Rows {
        let sql = format!("SELECT DISTINCT source, version FROM {}.versions", self.name);
        let rows: Vec<(String, String)> =
            sqlx::query_as(AssertSqlSafe(sql)).fetch_all(&mut self.connection).await.unwrap();
        let text = rows.iter().map(|(_, row)| row.as_str()).collect();
        let parsed = rows.into_iter().map(|(it, row)| (it, serde_json::from_str(&row).unwrap()));
        Rows { all: parsed.collect(), text }
    }

    /// Which of these values are somewhere in the WAL. It ends the slot.
    async fn in_wal(mut self, needles: &[Hash]) -> BTreeSet<Hash> {
        let mut found = BTreeSet::new();
        for segment in fs::read_dir(format!("{}/data/pg_wal", Cluster::shared().home)).unwrap() {
            // Segments from before the slot may be recycled meanwhile.
            let bytes = fs::read(segment.unwrap().path()).unwrap_or_default();
            found.extend(needles.iter().copied().filter(|it| contains(&bytes, &it.0)));
        }
        self.run(format!("SELECT pg_drop_replication_slot('{}')", self.name)).await;
        found
    }
}

struct Rows {
    all: Vec<(String, Value)>,
    /// All of them as JSON, in which bytes are hexadecimal.
    text: String,
}

impl Rows {
    fn of(&self, table: &str) -> Vec<&Value> {
        self.all.iter().filter(|(source, _)| source == table).map(|(_, row)| row).collect()
    }

    /// Applies today's key-encryption keys to every wrapped key, and each key that opens to every other.
    async fn search(&self, storage: &Storage) -> Opened {
        let kek = FileKek::open(&storage.key_encryption_keys(), Arc::new(OsEntropy)).unwrap();
        let wrapped = self.wrapped_keys();
        let mut untried: Vec<Key> = Vec::new();
        let epochs: Vec<Epoch> = kek.epochs().await.unwrap();
        for epoch in epochs {
            for it in &wrapped {
                let key = kek.unwrap_key(epoch, it.id.as_bytes(), &it.sealed).await;
                untried.extend(key.map(|key| *key));
            }
        }
        let mut opened = Opened::default();
        while let Some(key) = untried.pop() {
            if !opened.keys.insert(key) {
                continue;
            }
            for it in &wrapped {
                let Some(plain) = decrypt(&key, &it.bound, &it.sealed) else { continue };
                untried.push(plain[..32].try_into().unwrap());
                opened.rows.insert((it.table, it.id), plain);
            }
        }
        opened
    }

    fn wrapped_keys(&self) -> Vec<Wrapped> {
        let mut all = Vec::new();
        for table in ["key_nodes", "submission_keys", "files_keys", "object_keys"] {
            for row in self.of(table).into_iter().filter(|row| !row["wrapped"].is_null()) {
                let (id, label, place) = match table {
                    "key_nodes" => {
                        let [level, number] =
                            ["level", "number"].map(|it| row[it].as_u64().unwrap());
                        let place =
                            [&[level as u8][..], &(number as u32).to_be_bytes()[..]].concat();
                        (Uuid::from_bytes(*b"attestry-keyroot"), "key-node", place)
                    }
                    "object_keys" => {
                        let place = [bytes(&row["subject"]), bytes(&row["object"])].concat();
                        (id(&row["object"]), "object-key", place)
                    }
                    _ => {
                        let kind = vec![u8::from(table == "files_keys")];
                        (id(&row["subject"]), "tree-key", [kind, bytes(&row["subject"])].concat())
                    }
                };
                let bound = [format!("attestry/{label}/v1").into_bytes(), place].concat();
                all.push(Wrapped { table, id, bound, sealed: bytes(&row["wrapped"]) });
            }
        }
        all
    }

    /// Whether any e-mail that was ever queued opens, and has the address.
    fn mail_tells_address(&self, opened: &Opened) -> bool {
        self.of("outbox").into_iter().filter(|row| !row["sealed"].is_null()).any(|row| {
            let sealed = bytes(&row["sealed"]);
            let (under, sealed) = match sealed[0] {
                0x81 => (sealed[1..17].to_vec(), &sealed[17..]),
                _ => (bytes(&row["about"]), &sealed[..]),
            };
            let digest = Hash::of_parts(&[b"attestry/outbox/v1", &bytes(&row["id"])]);
            let bound = [&b"attestry/payload/v1"[..], &under[..], &digest.0[..]].concat();
            let mut texts = opened.keys.iter().filter_map(|key| decrypt(key, &bound, sealed));
            texts.any(|text| contains(&text, ADDRESS.as_bytes()))
        })
    }

    /// Whether any key that opened turns this text into a keyed hash that some row has.
    fn confirm(&self, opened: &Opened, domain: &str, text: &str) -> bool {
        opened.keys.iter().any(|key| self.text.contains(&keyed(key, domain, text).to_hex()))
    }
}

struct Wrapped {
    table: &'static str,
    id: Uuid,
    bound: Vec<u8>,
    sealed: Vec<u8>,
}

#[derive(Default)]
struct Opened {
    keys: BTreeSet<Key>,
    /// Plaintexts by table and ID.
    rows: BTreeMap<(&'static str, Uuid), Vec<u8>>,
}

impl Opened {
    fn has_key(&self, subject: Uuid) -> bool {
        self.rows.contains_key(&("submission_keys", subject))
    }

    fn has_files_key(&self, subject: Uuid) -> bool {
        self.rows.contains_key(&("files_keys", files_key_id(subject)))
    }

    /// An object's key comes with its file's digest and size.
    fn has_file(&self, content: &[u8]) -> bool {
        let facts = [&Hash::of(content).0[..], &(content.len() as u64).to_be_bytes()[..]].concat();
        self.rows.values().any(|plain| plain.ends_with(&facts))
    }
}

fn bytes(column: &Value) -> Vec<u8> {
    hex::decode(&column.as_str().unwrap()[2..]).unwrap()
}

fn id(column: &Value) -> Uuid {
    Uuid::from_slice(&bytes(column)).unwrap()
}

fn contains(bytes: &[u8], needle: &[u8]) -> bool {
    memchr::memmem::find(bytes, needle).is_some()
}

fn decrypt(key: &Key, bound: &[u8], envelope: &[u8]) -> Option<Vec<u8>> {
    let (nonce, ciphertext) = envelope[1..].split_first_chunk::<24>()?;
    attestry_seal::open(key, nonce, bound, ciphertext).ok()
}

fn keyed(key: &Key, domain: &str, text: &str) -> Hash {
    let mut mac = Hmac::<sha2::Sha256>::new_from_slice(key).unwrap();
    mac.update(&(domain.len() as u64).to_be_bytes());
    mac.update(domain.as_bytes());
    mac.update(text.as_bytes());
    Hash(mac.finalize().into_bytes().into())
}

fn content(size: usize) -> Vec<u8> {
    Uuid::new_v4().to_string().bytes().cycle().take(size).collect()
}

async fn submitted(scene: &Scene, request: &[u8], deliverable: &[u8]) -> Work {
    let (request, deliverable) = ([("task.txt", request)], [("work.txt", deliverable)]);
    let work = Work::with_files(&scene.server, &scene.owner, [&request, &deliverable]).await;
    let work = work.ok().unwrap();
    work.attest(&scene.server, &scene.owner).await;
    work
}

/// No column is an exact size, and no object is as long as an unpadded file would make it.
fn require_no_size(rows: &Rows, objects: &[Vec<u8>]) {
    for size in SIZES {
        for (table, row) in &rows.all {
            let mut columns = row.as_object().unwrap().values();
            assert!(columns.all(|it| it.as_u64() != Some(size as u64)), "{table}: {row}");
        }
        let unpadded = 91 + size + 16 * size.div_ceil(65_536);
        assert!(objects.iter().all(|object| object.len() != unpadded), "{size}");
    }
    // One masked size can equal the true one by chance.
    let totals = rows.of("manifests").into_iter().map(|row| row["bytes"].as_u64().unwrap());
    let totals: Vec<usize> = totals.map(|it| (it % (1 << 62)) as usize).collect();
    assert!(totals.len() == 4 && !SIZES.iter().all(|size| totals.contains(size)), "{totals:?}");
}

#[tokio::test]
async fn all_history_and_todays_keys_reveal_nothing_erased() {
    engine::run_on_postgres();
    let server = Server::start().await;
    let mut history = History::begin(&server).await;
    let scene = Scene::on(server).await;
    let server = &scene.server;
    let ([first, second, single], kept) = (SIZES.map(content), content(5_000));
    let gone = submitted(&scene, &first, &second).await;
    let cut = submitted(&scene, &kept, &single).await;
    let person = server.service.key(scene.owner.thumbprint()).await.unwrap().person.unwrap();
    let withdrawal = scene.withdrawn(&gone).await;
    let objection = scene.decided_against(&[format!("{} {}", cut.id, Hash::of(&single))]).await;
    // Objects are written once, so these are all their versions.
    let objects = Vec::from_iter(Storehouse::of(server).objects().into_values());

    let rows = history.rows().await;
    let opened = rows.search(&history.storage).await;
    assert!(opened.has_key(gone.id) && opened.has_files_key(gone.id) && opened.has_key(person));
    assert!([&first, &second, &single, &kept].iter().all(|file| opened.has_file(file)));
    assert!(rows.confirm(&opened, "attestry/file-record/v1", &Hash::of(&first).to_hex()));
    assert!(rows.mail_tells_address(&opened));
    let book = &opened.rows[&("submission_keys", own_id(*b"attestry-address"))];
    let book = Key::try_from(&book[..]).unwrap();
    let fingerprint = keyed(&book, "attestry/address/v1", &format!("pilot\n{ADDRESS}"));
    assert!(rows.confirm(&opened, "attestry/address-alias/v1", &fingerprint.to_hex()));
    let profile = server.service.ledger().people().person(person).await.unwrap().unwrap().profile;
    let (checksum, sealed) = profile.as_deref().unwrap().split_at(32);
    let bound = [&b"attestry/payload/v1"[..], &person.as_bytes()[..], checksum].concat();
    let profile = opened.keys.iter().find_map(|key| decrypt(key, &bound, sealed)).unwrap();
    assert!(contains(&profile, ADDRESS.as_bytes()));

    let step = crate::api::support::Step::new("remediating", "erasure-approved");
    server.step(&scene.first, objection, &step).await;
    scene.reaches(objection, "closed").await;
    let opened = history.rows().await.search(&history.storage).await;
    assert!(!opened.has_file(&single) && opened.has_file(&kept) && opened.has_file(&first));

    scene.erased(withdrawal).await;
    let forget = format!("/api/v1/keys/{}/person", scene.owner.thumbprint());
    server.delete(forget).by(&server.admin).send().await.status(204);

    let rows = history.rows().await;
    let opened = rows.search(&history.storage).await;
    assert!(opened.has_key(cut.id) && opened.has_files_key(cut.id) && opened.has_file(&kept));
    assert!(!opened.has_key(gone.id) && !opened.has_files_key(gone.id) && !opened.has_key(person));
    assert!([&first, &second, &single].iter().all(|file| !opened.has_file(file)));
    for digest in [Hash::of(&first), Hash::of(&second)] {
        for domain in ["file-record", "refused-file", "search-file"] {
            assert!(!rows.confirm(&opened, &format!("attestry/{domain}/v1"), &digest.to_hex()));
        }
    }
    assert!(!rows.confirm(&opened, "attestry/address-alias/v1", &fingerprint.to_hex()));
    assert!(!rows.mail_tells_address(&opened));
    require_no_size(&rows, &objects);

    let mut needles = Vec::from([&first, &second, &single, &profile].map(|it| Hash::of(it)));
    needles.push(fingerprint);
    for needle in &needles {
        let hex = needle.to_hex();
        assert!(!rows.text.contains(&hex) && !rows.text.contains(&hex::encode(&hex)), "{needle}");
        assert!(objects.iter().all(|object| !contains(object, &needle.0)), "{needle}");
    }
    assert!(!rows.text.contains(ADDRESS) && !rows.text.contains(&hex::encode(ADDRESS)));
    // The name of a deleted record shows that the search of the WAL finds what is there.
    let deleted = rows.of("files").into_iter().find(|row| id(&row["subject"]) == gone.id).unwrap();
    let name = Hash::from_slice(&bytes(&deleted["sha256"])).unwrap();
    needles.push(name);
    assert_eq!(history.in_wal(&needles).await, BTreeSet::from([name]));
}
