"""Runs one conversation with ZooKeeper's C client or with kazoo, and prints what the client sees.

Usage: clients.py c|kazoo PORT
"""
import ctypes
import logging
import queue
import signal
import socket
import sys
import threading
import time

TIMEOUT_SECONDS = 30


class Relay:
    """Forwards connections to the server, and can cut them."""

    def __init__(self, port):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        self.sockets = []
        self.is_open = threading.Event()
        self.is_open.set()
        threading.Thread(target=self.accept, args=(port,), daemon=True).start()

    def accept(self, port):
        while True:
            client = self.listener.accept()[0]
            self.is_open.wait()
            pair = client, socket.create_connection(("127.0.0.1", port))
            self.sockets += pair
            for ends in pair, pair[::-1]:
                threading.Thread(target=self.copy, args=ends, daemon=True).start()

    @staticmethod
    def copy(source, target):
        try:
            while data := source.recv(1 << 16):
                target.sendall(data)
        except OSError:
            pass

    def cut(self):
        self.is_open.clear()
        while self.sockets:
            self.sockets.pop().shutdown(socket.SHUT_RDWR)


class Kazoo:
    def __init__(self, address, events):
        from kazoo.client import KazooClient

        logging.disable()
        self.events = events
        self.client = KazooClient(address, TIMEOUT_SECONDS, auth_data=[("digest", "ann:secret")])
        self.client.start()

    def create(self, paths):
        for result in [self.client.create_async(path) for path in paths]:
            result.get()

    def set(self, path, data):
        self.client.set(path, data)

    def watch(self, path):
        return self.client.retry(self.client.get, path, self.notify)[0]

    def notify(self, event):
        if event.path:
            self.events.put(event.path)

    def count_children(self, path):
        return len(self.client.get_children(path))

    def session(self):
        return self.client.client_id[0]


class C:
    WATCHER = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_int, ctypes.c_int, ctypes.c_char_p, ctypes.c_void_p)
    SESSION_EVENT = -1
    CONNECTION_LOSS = -4

    class Strings(ctypes.Structure):
        _fields_ = [("count", ctypes.c_int), ("data", ctypes.c_void_p)]

    def __init__(self, address, events):
        self.zoo = ctypes.CDLL("libzookeeper_mt.so.2")
        self.zoo.zoo_set_debug_level(0)
        self.zoo.zookeeper_init.restype = ctypes.c_void_p
        self.zoo.zoo_client_id.restype = ctypes.POINTER(ctypes.c_int64)
        self.watcher = C.WATCHER(lambda _, kind, __, path, ___: kind == C.SESSION_EVENT or events.put(path.decode()))
        self.handle = ctypes.c_void_p(
            self.zoo.zookeeper_init(address.encode(), self.watcher, TIMEOUT_SECONDS * 1000, None, None, 0))
        self.zoo.zoo_add_auth(self.handle, b"digest", b"ann:secret", 10, None, None)

    def call(self, function, *arguments):
        while (code := function(self.handle, *arguments)) == C.CONNECTION_LOSS:
            time.sleep(0.1)
        assert code == 0, "%s has returned %d" % (function.__name__, code)

    def create(self, paths):
        acl = ctypes.byref(ctypes.c_int.in_dll(self.zoo, "ZOO_OPEN_ACL_UNSAFE"))
        for path in paths:
            self.call(self.zoo.zoo_acreate, path.encode(), b"", 0, acl, 0, self.ignore, None)
        self.call(self.zoo.zoo_exists, path.encode(), 0, None)

    ignore = ctypes.CFUNCTYPE(None, ctypes.c_int, ctypes.c_char_p, ctypes.c_void_p)(lambda *_: None)

    def set(self, path, data):
        self.call(self.zoo.zoo_set, path.encode(), data, len(data), -1)

    def watch(self, path):
        data, length = ctypes.create_string_buffer(100), ctypes.c_int(100)
        self.call(self.zoo.zoo_get, path.encode(), 1, data, ctypes.byref(length), None)
        return data.raw[:length.value]

    def count_children(self, path):
        names = C.Strings()
        self.call(self.zoo.zoo_get_children, path.encode(), 0, ctypes.byref(names))
        return names.count

    def session(self):
        return self.zoo.zoo_client_id(self.handle)[0]


def main(name, port):
    signal.alarm(100)
    connect = {"c": C, "kazoo": Kazoo}[name]
    relay, events, root = Relay(port), queue.Queue(), "/" + name
    client, other = connect(relay.address, events), connect("127.0.0.1:%d" % port, queue.Queue())

    other.create([root])
    other.create(["%s/%036d" % (root, i) for i in range(30000)])
    print("children:", client.count_children(root))

    print("first:", client.watch(root))
    session = client.session()
    relay.cut()
    other.set(root, b"while away")
    relay.is_open.set()
    if connect is C:  # kazoo does not set its watches again
        print("missed:", events.get(timeout=TIMEOUT_SECONDS))
    print("after the reconnect:", client.watch(root), "same session:", client.session() == session)
    other.set(root, b"next")
    print("event:", events.get(timeout=TIMEOUT_SECONDS))
    print("done")


main(sys.argv[1], int(sys.argv[2]))
