# shellcheck shell=sh
# refresh-system SEED: gives a cloud image whose memory was restored new random numbers and the time. cloud-init needs Python, too.
exec "$(command -v python3 || echo /usr/libexec/platform-python)" -IS - "$1" <<'END'
import fcntl, sys, time

RNDRESEEDCRNG = 0x5207
with open("/dev/urandom", "wb", 0) as device:
    device.write(bytes.fromhex(sys.argv[1]))
    fcntl.ioctl(device, RNDRESEEDCRNG)

# The hardware clock follows the host, and counts whole seconds.
def read():
    with open("/sys/class/rtc/rtc0/since_epoch") as clock:
        return int(clock.read())

before = now = read()
while now == before:
    time.sleep(0.02)
    now = read()
time.clock_settime(time.CLOCK_REALTIME, now)
END
