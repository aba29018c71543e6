"""A web server that has the cloud images of the tests where their publishers have the real ones, and the packages for them."""

import hashlib
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

IMAGES = Path(os.environ.get("SYSTEMS", ""))
#: The images expect their packages at this port of their gateway.
PORT = 8099
URL = f"http://127.0.0.1:{PORT}"
INSTALL_URL = f"http://192.168.99.1:{PORT}/get-docker.sh"

UBUNTU = "/cloud-images.ubuntu.com/releases/noble/release/"
BOOKWORM = "/cloud.debian.org/images/cloud/bookworm/latest/"
TRIXIE = "/cloud.debian.org/images/cloud/trixie/latest/"
RESOLUTE = "/cloud-images.ubuntu.com/releases/resolute/release/"
ALMA = "/repo.almalinux.org/almalinux/9/cloud/x86_64/images/"
FEDORA = "/pub/fedora/linux/releases/45/Cloud/x86_64/images/"
FEDORA_IMAGE = "Fedora-Cloud-Base-Generic-45-1.4.x86_64.qcow2"
ROCKY = "/dl.rockylinux.org/pub/rocky/9/images/x86_64/Rocky-9-GenericCloud-Base.latest.x86_64.qcow2"
#: The names under which the images boot. With QEMU 7, the name rocky-9 is refused.
NAMES = {"debian": "debian-13", "ubuntu": "ubuntu-24.04", "rocky": "debian-12", "uefi": "ubuntu-26.04"}
DISKS = {
    f"{TRIXIE}debian-13-generic-amd64.qcow2": "debian",
    f"{UBUNTU}ubuntu-24.04-server-cloudimg-amd64.img": "ubuntu",
    f"{BOOKWORM}debian-12-generic-amd64.qcow2": "rocky",
    ROCKY: "rocky",
    f"{RESOLUTE}ubuntu-26.04-server-cloudimg-amd64.img": "uefi",
    f"{ALMA}AlmaLinux-9-GenericCloud-latest.x86_64.qcow2": "rocky",
    f"/download.fedoraproject.org{FEDORA}{FEDORA_IMAGE}": "uefi",
}


@cache
def digest(image: str, algorithm: str = "sha256") -> str:
    with (IMAGES / f"{image}.qcow2").open("rb") as file:
        return hashlib.file_digest(file, algorithm).hexdigest()


def text(path: str) -> str | None:
    """Returns a checksum file in its publisher's format, or the script that installs Docker."""
    if path == f"{UBUNTU}SHA256SUMS":
        return f"{'0' * 64} *ubuntu-24.04-server-cloudimg-amd64.img.manifest\n{digest('ubuntu')} *ubuntu-24.04-server-cloudimg-amd64.img\n"
    if path == f"{RESOLUTE}SHA256SUMS":
        return f"{digest('uefi')} *ubuntu-26.04-server-cloudimg-amd64.img\n"
    if path == f"{ALMA}CHECKSUM":
        return f"{digest('rocky')}  AlmaLinux-9-GenericCloud-latest.x86_64.qcow2\n"
    if path == f"/dl.fedoraproject.org{FEDORA}Fedora-Cloud-45-1.4-x86_64-CHECKSUM":
        return f"-----BEGIN PGP SIGNED MESSAGE-----\n\n# {FEDORA_IMAGE}: 1 bytes\nSHA256 ({FEDORA_IMAGE}) = {digest('uefi')}\n"
    if path == f"{TRIXIE}SHA512SUMS":
        return f"{digest('debian', 'sha512')}  debian-13-generic-amd64.qcow2\n"
    if path == f"{BOOKWORM}SHA512SUMS":
        return f"{'0' * 128}  debian-12-generic-amd64.raw\n{digest('rocky', 'sha512')}  debian-12-generic-amd64.qcow2\n"
    if path == f"{ROCKY}.CHECKSUM":
        return f"# {Path(ROCKY).name}: 1 bytes\nSHA256 ({Path(ROCKY).name}) = {digest('rocky')}\n"
    return "apt-get -q update && apt-get -qy install docker.io\n" if path == "/get-docker.sh" else None


class Publisher(ThreadingHTTPServer):
    #: The first byte of each request for an image.
    starts: list[int]
    #: Images end before this byte, as if the connection broke.
    limit: int | None = None
    has_ranges = True


class Handler(BaseHTTPRequestHandler):
    server: Publisher

    def do_GET(self) -> None:
        file = IMAGES / (
            f"{DISKS[self.path]}.qcow2" if self.path in DISKS else self.path.lstrip("/").replace("%2b", "+").replace("%7e", "~")
        )
        if (body := text(self.path)) is not None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(body.encode())
        elif file.is_file():
            self.send_file(file)
        else:
            self.send_error(404)

    def send_file(self, file: Path) -> None:
        size = file.stat().st_size
        wanted = re.fullmatch(r"bytes=(\d+)-", self.headers.get("Range", "")) if self.server.has_ranges else None
        start = int(wanted[1]) if wanted else 0
        if file.suffix == ".qcow2":
            self.server.starts.append(start)
        self.send_response(206 if wanted else 200)
        if wanted:
            self.send_header("Content-Range", f"bytes {start}-{size - 1}/{size}")
        self.send_header("Content-Length", str(size - start))
        self.end_headers()
        count = (self.server.limit or size) - start
        with file.open("rb") as content, suppress(ConnectionError):
            if count > 0:
                self.connection.sendfile(content, start, count)

    def log_message(self, format: str, *args: object) -> None:
        pass


@contextmanager
def publishing() -> Iterator[Publisher]:
    with Publisher(("", PORT), Handler) as server:
        server.starts = []
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
