"""Chromium for the tests of the monitor's page. Its headless shell opens a tab with a fifth of the whole browser's work."""

import base64
import json
import os
import select
import signal
import subprocess
import tempfile
import time

PATIENCE_S = float(os.environ.get("WAIT_SECONDS", 60))
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--remote-debugging-pipe"]


class Browser:
    """Speaks the DevTools protocol through two pipes, which Chromium expects as descriptors 3 and 4."""

    def __init__(self) -> None:
        self.folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        to_browser, self.out = os.pipe()
        answers, from_browser = os.pipe()
        flags = FLAGS + [f"--user-data-dir={self.folder.name}"] + (["--no-sandbox"] if os.getuid() == 0 else [])
        self.process = subprocess.Popen(
            ["sh", "-c", f'exec chromium-headless-shell "$@" 3<&{to_browser} 4>&{from_browser}', "sh", *flags],
            pass_fds=(to_browser, from_browser), stderr=subprocess.DEVNULL, process_group=0)
        os.close(to_browser)
        os.close(from_browser)
        self.answers = os.fdopen(answers, "rb", buffering=0)
        self.buffer = b""
        self.count = 0

    def call(self, method: str, session: str | None = None, **params: object) -> dict:
        self.count += 1
        request = {"id": self.count, "method": method, "params": params} | ({"sessionId": session} if session else {})
        os.write(self.out, json.dumps(request).encode() + b"\0")
        while True:
            while b"\0" not in self.buffer:
                if not select.select([self.answers], [], [], max(PATIENCE_S, 60))[0]:
                    raise TimeoutError(f"chromium does not answer {method}")
                read = self.answers.read(65536)
                if not read:
                    raise RuntimeError("chromium has ended")
                self.buffer += read
            text, self.buffer = self.buffer.split(b"\0", 1)
            answer = json.loads(text)
            if answer.get("id") == self.count:
                return answer.get("result", answer)

    def close(self) -> None:
        try:
            self.call("Browser.close")
            self.process.wait(30)
        finally:
            if self.process.poll() is None:  # the process is a script, and Chromium is its child
                os.killpg(self.process.pid, signal.SIGKILL)
            self.answers.close()
            self.folder.cleanup()


class Tab:
    """A tab with cookies of its own."""

    def __init__(self, browser: Browser) -> None:
        self.browser = browser
        self.context = browser.call("Target.createBrowserContext")["browserContextId"]
        target = browser.call("Target.createTarget", url="about:blank", browserContextId=self.context)["targetId"]
        self.session = browser.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        self.call("Page.enable")
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)
        self.look(1440)

    def close(self) -> None:
        self.browser.call("Target.disposeBrowserContext", browserContextId=self.context)

    def call(self, method: str, **params: object) -> dict:
        return self.browser.call(method, self.session, **params)

    def look(self, width: int, scheme: str = "light") -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=800, deviceScaleFactor=1, mobile=False)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def open(self, address: str) -> None:
        self.call("Page.navigate", url=address)

    def value(self, expression: str) -> object:
        """Evaluates JavaScript. While the tab changes its document, the value is None."""
        result = self.call("Runtime.evaluate", expression=expression, awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in result:
            raise AssertionError(f"{expression[:200]}: {result['result'].get('description')}")
        return result.get("result", {}).get("value")

    def text(self, selector: str) -> str:
        """What a reader sees in all such elements, with single blanks."""
        texts = self.value(f"[...document.querySelectorAll({json.dumps(selector)})].map((e) => e.innerText).join(' ')")
        return " ".join(str(texts or "").split())

    def wait(self, selector: str, *parts: str) -> str:
        """Waits until such elements show a text with all these parts, and returns it."""
        end = time.monotonic() + PATIENCE_S
        while not (text := self.text(selector)) or not all(part in text for part in parts):
            if time.monotonic() > end:
                raise AssertionError(f"{selector} does not show {parts}. The page shows: {self.text('body')[:3000]}")
            time.sleep(0.05)
        return text

    def click(self, selector: str, text: str = "") -> None:
        self.wait(selector, text)
        self.value(f"[...document.querySelectorAll({json.dumps(selector)})]"
                   f".find((e) => e.innerText.replace(/\\s+/g, ' ').includes({json.dumps(text)})).click()")

    def fill(self, selector: str, text: str) -> None:
        self.value(f"document.querySelector({json.dumps(selector)}).value = {json.dumps(text)}")

    def save_picture(self, path: str) -> None:
        width, height = self.value("[innerWidth, Math.ceil(document.documentElement.getBoundingClientRect().height)]")
        clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
        with open(path, "wb") as file:
            file.write(base64.b64decode(self.call("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)["data"]))
