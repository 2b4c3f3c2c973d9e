"""A real X server without MIT-SHM, and a relay on loopback that counts what a client sends, as `ssh -X` would carry."""
import contextlib
import os
import select
import socket
import subprocess
import threading
import time
import zlib

FIRST_X_PORT = 6000


class Display(contextlib.ExitStack):
    def __init__(self):
        super().__init__()
        server = self.enter_context(subprocess.Popen(
            ["Xvfb", "-displayfd", "1", "-screen", "0", "1920x1080x24", "-noreset", "-nolisten", "tcp",
             "-extension", "MIT-SHM", "-extension", "GLX"], stdout=subprocess.PIPE, text=True))
        self.callback(server.terminate)
        number = int(server.stdout.readline())
        self.name = f":{number}"
        self.socket = f"/tmp/.X11-unix/X{number}"
        self.sent = bytearray()
        listener = self.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.forwarded = f"127.0.0.1:{listener.getsockname()[1] - FIRST_X_PORT}"
        threading.Thread(target=self._accept, args=[listener], daemon=True).start()

    def _accept(self, listener):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._relay, args=[listener.accept()[0]], daemon=True).start()

    def _relay(self, client):
        with client, socket.socket(socket.AF_UNIX) as server, contextlib.suppress(OSError):
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            server.connect(self.socket)
            while True:
                for source in select.select([client, server], [], [])[0]:
                    data = source.recv(1 << 20)
                    if not data:
                        return
                    if source is client:
                        self.sent += data
                    (server if source is client else client).sendall(data)

    def take_traffic(self):
        """The bytes since the last call: as they are, and compressed as by `ssh -C`."""
        data, self.sent = self.sent, bytearray()
        return len(data), len(zlib.compress(data, 6)) if data else 0

    def await_silence(self, seconds=3, patience=60):
        """Whether a pause of that length came."""
        for _ in range(patience // seconds):
            before = len(self.sent)
            time.sleep(seconds)
            if len(self.sent) == before:
                return True
        return False

    def tool(self, *command):
        """Its connection bypasses the relay."""
        return subprocess.check_output(list(map(str, command)), env=dict(os.environ, DISPLAY=self.name), timeout=120)

    def focus_window(self):
        """There is no window manager to do it."""
        window = int(self.tool("xdotool", "search", "--sync", "--onlyvisible", "--name", "Stopline").split()[0])
        self.tool("xdotool", "mousemove", 9999, 9999, "windowfocus", "--sync", window)
        return window

    def stale_pixels(self, window, painted):
        """How many pixels on the screen differ from the picture that the window has painted afresh."""
        shown = painted.with_suffix(".shown.png")
        self.tool("import", "-window", window, shown)
        return float(self.tool("convert", painted, shown, "-alpha", "off", "-metric", "AE", "-compare", "-format",
                               "%[distortion]", "info:"))

    def press(self, *keys):
        self.tool("xdotool", "key", *keys)
