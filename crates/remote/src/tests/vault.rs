use futures_util::TryStreamExt as _;
use object_store::{Error, ObjectStoreExt as _, path::Path};

use super::{
    is_outage,
    mock::{Mock, SESSION_TOKEN},
};
use crate::{Ownership, RemoteError};

const MIB: usize = 1 << 20;

#[tokio::test]
async fn pieces_become_one_put_or_parts_of_five_mib() {
    let mock = Mock::start().await;
    let (store, path) = (mock.bucket().objects(), Path::from("objects/a/0"));
    for (size, parts) in [
        (0, vec![]),
        (5 * MIB, vec![]),
        (5 * MIB + 1, vec![5 * MIB, 1]),
        (10 * MIB, vec![5 * MIB, 5 * MIB]),
    ] {
        let mut content = b"seven b".repeat(size / 7 + 1);
        content.truncate(size);
        mock.state().parts.clear();
        let mut upload = store.put_multipart(&path).await.unwrap();
        for piece in content.chunks(MIB + 99) {
            upload.put_part(piece.to_vec().into()).await.unwrap();
        }
        upload.complete().await.unwrap();
        assert_eq!(mock.state().parts, parts);
        assert!(mock.state().objects["p/objects/a/0"].0 == content, "{size}");
    }
}

#[tokio::test]
async fn a_deletion_succeeds_only_if_nothing_is_left() {
    let mock = Mock::start().await;
    let store = mock.bucket().objects();
    let [one, ten] = ["objects/a/1", "objects/a/10"].map(Path::from);
    for path in [&one, &ten] {
        store.put(path, "content".into()).await.unwrap();
    }
    for status in [403, 204] {
        mock.state().delete_status = Some(status);
        assert!(is_outage(&store.delete(&one).await.unwrap_err()), "{status}");
        let error = mock.bucket().check_deletion().await.unwrap_err();
        assert!(error.to_string().contains("erasure would not work"), "{error}");
    }
    mock.state().delete_status = None;
    mock.state().throttled = 2;
    store.delete(&one).await.unwrap();
    let left: Vec<Path> = store.list(None).map_ok(|it| it.location).try_collect().await.unwrap();
    assert_eq!(left, std::slice::from_ref(&ten));

    mock.state().is_minimal = true;
    store.delete(&ten).await.unwrap();
    assert!(!mock.state().objects.contains_key("p/objects/a/10"));
}

#[tokio::test]
async fn only_a_missing_object_is_not_found() {
    let mock = Mock::start().await;
    let (store, path) = (mock.bucket().objects(), Path::from("objects/a/0"));
    assert!(matches!(store.get(&path).await, Err(Error::NotFound { .. })));
    assert!(matches!(store.head(&path).await, Err(Error::NotFound { .. })));
    for (status, code, advice) in [
        (404, "NoSuchBucket", "create the bucket"),
        (403, "SignatureDoesNotMatch", "AWS_SECRET_ACCESS_KEY"),
        (400, "ExpiredToken", "AWS_SESSION_TOKEN"),
    ] {
        mock.state().refusal = Some((status, code));
        assert!(is_outage(&store.head(&path).await.unwrap_err()), "{code}");
        let error = store.get(&path).await.unwrap_err();
        let said = format!("{error} {error:?}");
        assert!(
            is_outage(&error) && said.contains(code) && !said.contains(SESSION_TOKEN),
            "{said}"
        );
        let error = mock.bucket().ownership().await.unwrap_err();
        assert!(
            matches!(&error, RemoteError::Unsuitable(said) if said.contains(advice)),
            "{error}"
        );
    }
}

#[tokio::test]
async fn a_prefix_has_one_owner() {
    let mock = Mock::start().await;
    let bucket = mock.bucket();
    bucket.check_conditions().await.unwrap();
    assert_eq!(bucket.ownership().await.unwrap(), Ownership::Vacant);
    mock.state().lost_answers = 1;
    assert!(bucket.claim("one").await.unwrap());
    assert!(!bucket.claim("other").await.unwrap());
    assert_eq!(bucket.ownership().await.unwrap(), Ownership::Owned("one".to_owned()));

    let owner = mock.state().objects.remove("p/owner").unwrap();
    mock.state().objects.insert("p/report.pdf".to_owned(), owner);
    assert!(!bucket.claim("one").await.unwrap());
    assert_eq!(bucket.ownership().await.unwrap(), Ownership::Foreign);
}
