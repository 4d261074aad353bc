"""An incoming webhook on 127.0.0.1: chat_server.py PORT [LIFETIME_SECONDS]

Appends each request to the file `requests`, and each one that it accepts to `messages`. The file
`answer` has the status to give, or "hang"; without that file it answers 200.
"""

import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

LIFETIME_S = int(sys.argv[2]) if len(sys.argv) > 2 else 600


def answer():
    return Path("answer").read_text().strip() if Path("answer").exists() else "200"


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = answer()
        with open("requests", "a") as requests:
            print(self.path, self.headers["Content-Type"], file=requests)
        if status == "hang":
            time.sleep(LIFETIME_S)
        if status == "200":
            with open("messages", "a") as messages:
                print(json.dumps(body), file=messages)
        self.send_response(int(status))
        self.send_header("Content-Length", str(len(self.path)))
        self.end_headers()
        self.wfile.write(self.path.encode())  # Mattermost's errors, too, repeat the key


timer = threading.Timer(LIFETIME_S, os._exit, [0])
timer.daemon = True
timer.start()
ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Webhook).serve_forever()
