//! What a deployment relies on: the probes, and the files in `docs/deploy/`.

use std::time::Duration;

use serde_json::json;

use crate::{scene::Scene, support::DONE, takedown::until};

/// The status of a request without credentials.
fn status(scene: &Scene, path: &str) -> u16 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let request = async {
        let get = reqwest::Client::new().get(format!("{}{path}", scene.url()));
        get.timeout(Duration::from_secs(30)).send().await
    };
    runtime.block_on(request).unwrap().status().as_u16()
}

#[test]
fn a_service_that_shuts_down_is_not_ready_but_still_serves() {
    let scene = Scene::with(&["--shutdown-delay", "300"]);
    assert_eq!(status(&scene, "/health/ready"), 200);
    scene.service.signal("TERM");
    until("readiness fails", || (status(&scene, "/health/ready") == 503).then_some(()));
    let expected = json!({ "status": "unavailable", "reason": "the service is shutting down" });
    assert_eq!(scene.get_json("/health/ready"), expected);
    assert_eq!((status(&scene, "/health/live"), status(&scene, "/health")), (200, 200));
    scene.submitted("out");
    // A second signal ends the delay.
    assert_eq!(scene.service.stop().0, DONE);
}
