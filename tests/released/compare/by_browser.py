"""Asks the page in Chromium. A question is the CSS selector of an element, and the answer is that element's HTML."""

import atexit
import functools
import json
import threading
from collections.abc import Iterator, Sequence

from ask_monitor import Monitor, Page, with_key
from browser import Browser, Tab
from by_route import serving
from stage import attempts

TURN = threading.Lock()  # All visits share one tab.


@functools.cache
def shared_tab() -> Tab:
    """Call it before the visits begin: a shell hands Chromium its pipes, and takes only descriptors below 10."""
    browser = Browser()
    atexit.register(browser.close)
    tab = Tab(browser)
    tab.call("Emulation.setTimezoneOverride", timezoneId="UTC")
    tab.call("Emulation.setLocaleOverride", locale="en-GB")
    # The page adds the time that passes in the browser to the monitor's time.
    tab.call("Page.addScriptToEvaluateOnNewDocument", source="Date.now = () => 0")
    return tab


def origin_of(page: Page) -> str:
    return f"http://127.0.0.1:{page.port}"


def html_of(tab: Tab, page: Page, selector: str) -> str:
    """Waits for the element. The page of the previous visit may still be there, but it has another origin."""
    script = f"location.origin === '{origin_of(page)}' && document.querySelector({json.dumps(selector)})?.outerHTML"
    found = (tab.value(script) for _ in attempts(f"{selector} on the page", page.process))
    return str(next(filter(None, found))).replace("><", ">\n<") + "\n"


def by_browser(monitor: Monitor, questions: Sequence[str]) -> Iterator[str]:
    with serving(monitor) as page, TURN:
        tab = shared_tab()
        tab.open(origin_of(page) + with_key("/"))
        answers = [html_of(tab, page, selector) for selector in questions]
        tab.open("about:blank")
    yield from answers
