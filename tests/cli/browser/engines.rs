//! Starts Firefox and WebKitGTK. They have no DevTools protocol, so only the standard commands work.

use std::{
    net::{TcpListener, TcpStream},
    os::unix::process::CommandExt as _,
    process::{Child, Command, Stdio},
};

use rustix::process::{Pid, Signal, kill_process_group};
use serde_json::{Value, json};

use super::Browser;
use crate::support::wait::until;

impl Browser {
    pub fn firefox() -> Self {
        let options = json!({ "args": ["-headless", "-width=1280", "-height=1000"] });
        start(Command::new("geckodriver"), &json!({ "moz:firefoxOptions": options }))
    }

    /// It has no headless mode, so it runs on a virtual display.
    pub fn webkit() -> Self {
        let mut driver = Command::new("xvfb-run");
        driver.args(["--auto-servernum", "WebKitWebDriver"]);
        start(driver, &json!({}))
    }
}

fn start(mut driver: Command, capabilities: &Value) -> Browser {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let port = address.port().to_string();
    driver
        .args(["--host=127.0.0.1", &format!("--port={port}")])
        .stdout(Stdio::null())
        .process_group(0);
    let process = driver.spawn().expect("a driver is missing; run tests/run --deep browsers");
    until("the driver listens", || TcpStream::connect(address).ok());
    Browser::connect(process, &port, capabilities)
}

/// Stops a driver with its browser and display.
pub(super) fn stop_group(driver: &Child) {
    let _gone = kill_process_group(Pid::from_child(driver), Signal::TERM);
}
