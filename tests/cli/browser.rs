//! A browser without a window, driven by W3C WebDriver. It is Chromium unless a test asks for another.

mod engines;

use std::{
    io::{BufRead as _, BufReader},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread,
    time::{Duration, Instant},
};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use crate::support::TIMEOUT;

/// The first and the longest pause of [`Browser::wait`]. Each poll costs the browser and its driver about 8 ms.
const PAUSES: [Duration; 2] = [Duration::from_millis(40), Duration::from_millis(320)];
/// Chromium without its user interface. It needs a third less processor time than the full browser in headless mode.
const HEADLESS_SHELLS: [&str; 2] = ["chromium-headless-shell", "chrome-headless-shell"];
/// Software rendering, and two helper processes fewer.
const ARGUMENTS: [&str; 5] = [
    "--disable-dev-shm-usage",
    "--disable-gpu",
    "--disable-software-rasterizer",
    "--in-process-gpu",
    "--enable-features=NetworkServiceInProcess2",
];
const STARTS_MAX: usize = 5;
/// Key of an element in answers, by the standard.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

pub struct Browser {
    driver: Child,
    /// `None` only while it is dropped.
    runtime: Option<Runtime>,
    client: reqwest::Client,
    session: String,
    is_chromium: bool,
}

/// Starts `chromedriver`; answers with its port. It takes one that is free for IPv6 and ends if that is taken for
/// IPv4, as by another test: `None` then.
fn driver() -> Option<(Child, String)> {
    let mut command = Command::new("chromedriver");
    let driver = command.arg("--port=0").stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
    let mut driver = driver.expect("chromedriver is missing (Debian: chromium-driver)");
    let mut said = String::new();
    for line in BufReader::new(driver.stdout.take().unwrap()).lines().map_while(Result::ok) {
        if let Some((_, port)) = line.split_once("started successfully on port ") {
            return Some((driver, port.trim_end_matches('.').to_owned()));
        }
        said.push_str(&line);
    }
    let status = driver.wait().unwrap();
    assert!(said.contains("port not available"), "chromedriver ended with {status}: {said}");
    None
}

fn headless_shell() -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    let folders = std::env::split_paths(&path);
    folders.flat_map(|it| HEADLESS_SHELLS.map(|name| it.join(name))).find(|it| it.is_file())
}

impl Browser {
    /// Also works in an asynchronous test with several threads.
    fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        tokio::task::block_in_place(|| self.runtime.as_ref().unwrap().block_on(future))
    }

    /// Starts one; both programs are needed.
    pub fn start() -> Self {
        let (driver, port) = (0..STARTS_MAX).find_map(|_| driver()).expect("no port is free");
        let mut options =
            json!({ "perfLoggingPrefs": { "enableNetwork": true, "enablePage": false } });
        let mut arguments = ARGUMENTS.to_vec();
        match headless_shell() {
            Some(shell) => options["binary"] = json!(shell),
            None => arguments.push("--headless=new"),
        }
        // Chromium refuses to start its sandbox as root.
        if rustix::process::geteuid().is_root() {
            arguments.push("--no-sandbox");
        }
        options["args"] = json!(arguments);
        let capabilities = json!({
            "browserName": "chrome",
            "goog:chromeOptions": options,
            "goog:loggingPrefs": { "browser": "ALL", "performance": "ALL" },
        });
        Self::connect(driver, &port, &capabilities)
    }

    fn connect(driver: Child, port: &str, capabilities: &Value) -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let session = format!("http://127.0.0.1:{port}/session");
        let client = reqwest::Client::builder().no_proxy().timeout(2 * TIMEOUT).build().unwrap();
        let is_chromium = capabilities["browserName"] == "chrome";
        let mut browser = Self { driver, runtime: Some(runtime), client, session, is_chromium };
        let opened = browser.call(
            Method::POST,
            "",
            json!({ "capabilities": { "alwaysMatch": capabilities } }),
        );
        let id = opened["sessionId"].as_str().unwrap_or_else(|| panic!("{opened}")).to_owned();
        browser.session = format!("{}/{id}", browser.session);
        browser
    }

    fn call(&self, method: Method, path: &str, body: Value) -> Value {
        let value = self.try_call(method, path, &body);
        assert!(value.get("error").is_none(), "{path}: {value}");
        value
    }

    fn try_call(&self, method: Method, path: &str, body: &Value) -> Value {
        let url = format!("{}{path}", self.session);
        let request = self.client.request(method, &url);
        let request = if body.is_null() { request } else { request.json(body) };
        let answer = self.block_on(async { request.send().await?.bytes().await });
        let mut answer: Value = serde_json::from_slice(&answer.unwrap()).unwrap();
        answer["value"].take()
    }

    pub fn open(&self, url: &str) {
        self.call(Method::POST, "/url", json!({ "url": url }));
    }

    /// What a function body gives.
    pub fn run(&self, script: &str) -> Value {
        self.call(Method::POST, "/execute/sync", json!({ "script": script, "args": [] }))
    }

    /// Runs a large script. This is quicker than [`Browser::run`], whose driver wraps and parses it several times.
    pub fn load(&self, script: &str) {
        let outcome = self.devtools("Runtime.evaluate", json!({ "expression": script }));
        assert_eq!(outcome.get("exceptionDetails"), None);
    }

    /// What a function body gives, as text.
    pub fn text(&self, script: &str) -> String {
        self.run(script).as_str().unwrap_or_default().to_owned()
    }

    /// Runs a function body until it gives something true.
    pub fn wait(&self, script: &str) {
        let end = Instant::now() + TIMEOUT;
        let [mut pause, pause_max] = PAUSES;
        while self.run(script) != json!(true) {
            assert!(
                Instant::now() < end,
                "{script}: {}",
                self.text("return document.body.innerText")
            );
            thread::sleep(pause);
            pause = pause_max.min(pause * 3 / 2);
        }
    }

    /// Chooses a file where the page asks for one.
    pub fn choose(&self, selector: &str, file: &Path) {
        self.write(selector, file.to_str().unwrap());
    }

    /// Types in a field, as a person does.
    pub fn write(&self, selector: &str, text: &str) {
        self.on(selector, "value", json!({ "text": text }));
    }

    /// Presses what is there with the mouse.
    pub fn click(&self, selector: &str) {
        self.on(selector, "click", json!({}));
    }

    fn on(&self, selector: &str, action: &str, what: Value) {
        // The page may redraw the element between the driver's two requests.
        let attempt =
            |_| self.try_call(Method::POST, &format!("{}/{action}", self.element(selector)), &what);
        let done = (0..5).map(attempt).find(|it| it["error"] != "stale element reference");
        assert!(done.as_ref().is_some_and(|it| it.get("error").is_none()), "{selector}: {done:?}");
    }

    /// The driver's path of the first element that matches.
    fn element(&self, selector: &str) -> String {
        let query = json!({ "using": "css selector", "value": selector });
        let found = self.call(Method::POST, "/element", query);
        format!("/element/{}", found[ELEMENT].as_str().unwrap())
    }

    /// Presses keys one after the other, wherever the focus is.
    pub fn press(&self, keys: &str) {
        let strokes: Vec<Value> = keys
            .chars()
            .flat_map(|key| ["keyDown", "keyUp"].map(|way| json!({ "type": way, "value": key })))
            .collect();
        let keyboard = json!({ "type": "key", "id": "keyboard", "actions": strokes });
        self.call(Method::POST, "/actions", json!({ "actions": [keyboard] }));
    }

    /// Goes back, as the button of the browser does.
    pub fn back(&self) {
        self.call(Method::POST, "/back", json!({}));
    }

    /// Does something in another tab, closes it, and is back in this one.
    pub fn beside(&self, act: impl FnOnce()) {
        let here = self.call(Method::GET, "/window", Value::Null);
        let opened = self.call(Method::POST, "/window/new", json!({ "type": "tab" }));
        self.call(Method::POST, "/window", json!({ "handle": opened["handle"] }));
        act();
        self.call(Method::DELETE, "/window", Value::Null);
        self.call(Method::POST, "/window", json!({ "handle": here }));
        self.devtools("Page.bringToFront", json!({}));
    }

    /// Sends a command of the browser's own tools.
    pub fn devtools(&self, command: &str, parameters: Value) -> Value {
        let body = json!({ "cmd": command, "params": parameters });
        self.call(Method::POST, "/goog/cdp/execute", body)
    }

    /// What was logged since it was asked last: `browser` or `performance`. Only Chromium has these logs.
    pub fn log(&self, kind: &str) -> Vec<Value> {
        if !self.is_chromium {
            return Vec::new();
        }
        let entries = self.call(Method::POST, "/se/log", json!({ "type": kind }));
        entries.as_array().unwrap().clone()
    }

    /// Addresses that were asked for since the last time.
    pub fn requests(&self) -> Vec<String> {
        let messages = self.log("performance").into_iter().map(|entry| {
            let message = entry["message"].as_str().unwrap().to_owned();
            serde_json::from_str::<Value>(&message).unwrap()["message"].take()
        });
        let sent = messages.filter(|message| message["method"] == "Network.requestWillBeSent");
        sent.map(|it| it["params"]["request"]["url"].as_str().unwrap().to_owned()).collect()
    }

    /// Shows the page at a width, in light or dark colours; it is drawn so when this returns.
    pub fn show(&self, width: u32, dark: bool) {
        let metrics =
            json!({ "width": width, "height": 900, "deviceScaleFactor": 1, "mobile": true });
        self.devtools("Emulation.setDeviceMetricsOverride", metrics);
        let value = if dark { "dark" } else { "light" };
        let scheme = json!([{ "name": "prefers-color-scheme", "value": value }]);
        self.devtools("Emulation.setEmulatedMedia", json!({ "features": scheme }));
        self.run("return new Promise(drawn => requestAnimationFrame(drawn))");
    }

    /// A picture of the whole page, at a width.
    pub fn picture(&self, width: u32, dark: bool) -> Vec<u8> {
        self.show(width, dark);
        let whole = json!({ "captureBeyondViewport": true, "optimizeForSpeed": true });
        let taken = self.devtools("Page.captureScreenshot", whole);
        STANDARD.decode(taken["data"].as_str().unwrap()).unwrap()
    }

    /// A picture of one element.
    pub fn picture_of(&self, selector: &str) -> Vec<u8> {
        let path = format!("{}/screenshot", self.element(selector));
        STANDARD.decode(self.call(Method::GET, &path, Value::Null).as_str().unwrap()).unwrap()
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The driver only kills the process that it started, which on Debian is a script around the headless shell.
        let close = json!({ "cmd": "Browser.close", "params": {} });
        let close = self.client.post(format!("{}/goog/cdp/execute", self.session)).json(&close);
        for request in [close, self.client.delete(&self.session)] {
            let _ended = self.block_on(async { request.timeout(TIMEOUT).send().await });
        }
        if !self.is_chromium {
            engines::stop_group(&self.driver);
        }
        let _gone = self.driver.kill();
        let _reaped = self.driver.wait();
        self.runtime.take().unwrap().shutdown_background();
    }
}

#[test]
fn no_process_of_a_browser_outlives_its_test() {
    let browser = Browser::start();
    let command = browser.devtools("Browser.getBrowserCommandLine", json!({}));
    let mut arguments = command["arguments"].as_array().unwrap().iter().filter_map(Value::as_str);
    let profile = arguments.find(|it| it.starts_with("--user-data-dir=")).unwrap();
    let is_running = || {
        let processes = std::fs::read_dir("/proc").unwrap().flatten();
        let mut commands =
            processes.flat_map(|it| std::fs::read_to_string(it.path().join("cmdline")));
        commands.any(|command| command.contains(profile))
    };
    assert!(is_running());
    drop(browser);
    crate::support::wait::until("the end of the browser", || (!is_running()).then_some(()));
}
