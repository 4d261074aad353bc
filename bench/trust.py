"""A certificate for 127.0.0.1 that a program trusts beside the system's CAs. The system's own files stay as they are."""

import os
import re
import shutil
from urllib.parse import urlsplit

from broker import run
from contenders import Missing, tool
from measure import Failed

SYSTEM = "/etc/ssl/certs"
BUNDLE = "ca-certificates.crt"
STEP_SECONDS = 60
CURVES = {"prime256v1": 23, "secp384r1": 24, "secp521r1": 25, "X25519": 29}  # RFC 8446, section 4.2.7


def certificate(folder: str) -> tuple[str, str]:
    """Returns the paths of the certificate and of its key, which the first call makes."""
    path, key = os.path.join(folder, "endpoint.pem"), os.path.join(folder, "endpoint.key")
    if not os.path.exists(path):
        run([tool("openssl", "package openssl"), "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
             "-subj", "/CN=bench", "-addext", "subjectAltName=IP:127.0.0.1", "-out", path, "-keyout", key], STEP_SECONDS)
    return path, key


def copy_system(copy: str, added: str) -> None:
    """Adds the certificate to the bundle and to the folder, as update-ca-certificates does."""
    if not os.path.exists(os.path.join(SYSTEM, BUNDLE)):
        raise Missing(f"there is no {SYSTEM}/{BUNDLE}")
    shutil.copytree(SYSTEM, copy, symlinks=True, ignore=shutil.ignore_patterns(BUNDLE))
    with open(os.path.join(SYSTEM, BUNDLE)) as usual, open(added) as own, open(os.path.join(copy, BUNDLE), "w") as bundle:
        bundle.write(usual.read() + own.read())
    name = run(["openssl", "x509", "-hash", "-noout", "-in", added], STEP_SECONDS).strip()
    os.symlink(added, os.path.join(copy, f"{name}.0"))


def trusting_words(folder: str) -> list[str]:
    """Returns the words before a command that is to see such a copy in the place of the system's CAs."""
    copy = os.path.join(folder, "certs")
    if not os.path.exists(copy):
        copy_system(copy, certificate(folder)[0])
    words = [tool("unshare", "package util-linux"), "-rm", "sh", "-c", f'mount --bind "$0" {SYSTEM} && exec "$@"', copy]
    try:
        run([*words, "true"], STEP_SECONDS)
    except Failed as e:
        raise Missing(f"HTTPS needs a mount namespace: {e}") from None
    return words


def curve_of(url: str) -> int:
    """Returns the key exchange that the system's OpenSSL chooses. Their costs differ many times, so Go has to use the same one."""
    said = run(["openssl", "s_client", "-connect", urlsplit(url).netloc], STEP_SECONDS)
    found = re.search(r"Temp Key: (?:ECDH, )?(\w+)", said)
    if not found or found[1] not in CURVES:
        raise Missing(f"OpenSSL has chosen none of the curves {', '.join(CURVES)}")
    return CURVES[found[1]]
