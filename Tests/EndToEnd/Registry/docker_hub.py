"""A registry that behaves as Docker Hub does: with tokens, lists of platforms, layers on another host, and 401 for unknown names."""

import base64
import hashlib
import io
import json
import platform
import ssl
import tarfile
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
OCI = "application/vnd.oci.image."


class DockerHub(ThreadingHTTPServer):
    def __init__(self, address: tuple[str, int] = ("127.0.0.1", 0), tls: ssl.SSLContext | None = None) -> None:
        super().__init__(address, Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://{address[0]}:{self.server_port}"
        #: Another host that has the layers; empty if the registry sends them itself.
        self.storage = "" if tls else f"http://localhost:{self.server_port}"
        #: The repositories that need a login.
        self.private: set[str] = set()
        self.tags: dict[str, str] = {}
        self.files: dict[str, bytes] = {}
        self.downloads: Counter[str] = Counter()
        self.users: set[str] = set()
        self.is_limited = False
        #: Answers with 429 only where Docker Hub counts a pull: for the manifest of one platform.
        self.limits_pulls = False
        #: Seconds before each answer about a tag.
        self.delay = 0.0
        #: The number of next requests that get 503.
        self.failures = 0
        #: The number of next requests for images that get 429, as from Amazon's limit of one pull a second.
        self.throttled = 0
        #: Tokens of an earlier generation get 400, as expired ones do from Amazon.
        self.token_generation = 0
        #: Red Hat's registry has omitted the header Docker-Content-Digest.
        self.names_digests = True
        #: Ends each connection for a layer after this many bytes.
        self.cut = 0
        self.has_ranges = True
        self.sent: Counter[str] = Counter()
        self.types: dict[str, str] = {}
        self.password = "right password"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def publish(self, name: str, text: str, attestation: bytes = b"") -> str:
        """Adds an image that prints a text, and returns the digest of its layer."""
        layer = io.BytesIO()
        with tarfile.open(fileobj=layer, mode="w") as archive:
            for path, content in (("cat", Path("/bin/busybox").read_bytes()), ("text", text.encode())):
                entry = tarfile.TarInfo(path)
                entry.size, entry.mode = len(content), 0o755
                archive.addfile(entry, io.BytesIO(content))
        blob = self.add(layer.getvalue(), "layer.v1.tar")
        system = {"architecture": ARCHITECTURE, "os": "linux"}
        settings = {**system, "config": {"Cmd": ["/cat", "/text"]}, "rootfs": {"type": "layers", "diff_ids": [blob["digest"]]}}
        image = {"schemaVersion": 2, "config": self.add(json.dumps(settings).encode(), "config.v1+json"), "layers": [blob]}
        manifest = self.add(json.dumps(image).encode(), "manifest.v1+json")
        entries: list[dict[str, object]] = [{**manifest, "platform": system}]
        if attestation:
            statement = {**image, "layers": [self.add(attestation, "layer.v1.tar")]}
            entries.append(
                {
                    **self.add(json.dumps(statement).encode(), "manifest.v1+json"),
                    "platform": {"architecture": "unknown", "os": "unknown"},
                    "annotations": {"vnd.docker.reference.type": "attestation-manifest", "vnd.docker.reference.digest": manifest["digest"]},
                }
            )
        index = {"schemaVersion": 2, "mediaType": f"{OCI}index.v1+json", "manifests": entries}
        self.tags[name] = str(self.add(json.dumps(index).encode(), "index.v1+json")["digest"])
        return str(blob["digest"])

    def add(self, content: bytes, kind: str) -> dict[str, str | int]:
        digest = "sha256:" + hashlib.sha256(content).hexdigest()
        self.files[digest] = content
        return {"mediaType": OCI + kind, "digest": digest, "size": len(content)}


class Handler(BaseHTTPRequestHandler):
    server: DockerHub

    def do_HEAD(self) -> None:
        self.do_GET()

    def do_GET(self) -> None:
        hub, authorization = self.server, self.headers.get("Authorization", "")
        if hub.failures:
            hub.failures -= 1
            return self.reply(503)
        if self.path.startswith("/token"):
            user, _, password = base64.b64decode(authorization.removeprefix("Basic ")).decode().partition(":")
            is_known = not user or password == hub.password
            return self.reply(200 if is_known else 401, json.dumps({"token": f"of-{user}#{hub.token_generation}"}).encode())
        if self.path.startswith("/layers/"):
            # Storage services refuse the registry's tokens.
            return self.reply(400) if authorization else self.send_file(self.path.removeprefix("/layers/"))
        authorization, _, generation = authorization.partition("#")
        if generation not in ("", str(hub.token_generation)):
            return self.reply(400)
        challenge = {"WWW-Authenticate": f'Bearer realm="{hub.url}/token",service="hub"'}
        if not authorization.startswith("Bearer of-") or (authorization != "Bearer of-" and not hub.password):
            return self.reply(401, headers=challenge)
        if self.path == "/v2/":
            return self.reply(200)
        hub.users.add(authorization.removeprefix("Bearer of-"))
        repository, kind, reference = self.path.removeprefix("/v2/").rsplit("/", 2)
        digest = hub.tags.get(f"{repository}:{reference}", reference)
        time.sleep(hub.delay if digest != reference else 0)
        if hub.throttled:
            hub.throttled -= 1
            return self.reply(429)
        if hub.is_limited or (hub.limits_pulls and kind == "manifests" and b'"layers"' in hub.files.get(digest, b"")):
            return self.reply(429, headers={"RateLimit-Remaining": "0;w=21600"})
        if digest not in hub.files or (repository in hub.private and authorization == "Bearer of-"):
            return self.reply(401, headers=challenge)
        if kind == "blobs" and hub.storage:
            return self.reply(307, headers={"Location": f"{hub.storage}/layers/{digest}"})
        return self.send_file(digest)

    def send_file(self, digest: str) -> None:
        hub, content = self.server, self.server.files[digest]
        headers = {"Docker-Content-Digest": digest, "Content-Type": hub.types.get(digest, "application/octet-stream")}
        if not hub.names_digests:
            del headers["Docker-Content-Digest"]
        start = int(self.headers.get("Range", "bytes=0-")[6:-1]) if hub.has_ranges else 0
        if start:
            headers["Content-Range"] = f"bytes {start}-{len(content) - 1}/{len(content)}"
        if self.command == "GET":
            hub.downloads[digest] += 1
            hub.sent[digest] += len(content[start:][: hub.cut or None])
        self.reply(206 if start else 200, content[start:], headers, hub.cut or None)

    def reply(self, status: int, body: bytes = b"", headers: dict[str, str] | None = None, cut: int | None = None) -> None:
        self.send_response(status)
        for name, value in {**(headers or {}), "Content-Length": str(len(body))}.items():
            self.send_header(name, value)
        self.end_headers()
        body = body[:cut]
        # Slowly, so that pulls overlap.
        for start in range(0, len(body) if self.command == "GET" else 0, 1 << 18):
            self.wfile.write(body[start : start + (1 << 18)])
            time.sleep(0.1 if start else 0)

    def log_message(self, format: str, *args: object) -> None:
        pass
