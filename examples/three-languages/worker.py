# A worker joins the group /workers, and follows the znode /task until its session ends.
import sys
import threading

from kazoo.client import KazooClient

servers = sys.argv[1] if len(sys.argv) > 1 else "127.0.0.1:2181"
name = sys.argv[2] if len(sys.argv) > 2 else "python"
zk = KazooClient(hosts=servers, timeout=10, command_retry={"max_tries": -1, "max_delay": 1})
zk.start()

zk.create(f"/workers/{name}-", ephemeral=True, sequence=True)
session = zk.client_id
changed = threading.Event()


def wake(event):
    changed.set()


# kazoo drops its watches when the connection breaks, so a change of state counts as an event.
zk.add_listener(wake)
while True:
    changed.clear()
    data, stat = zk.retry(zk.get, "/task", watch=wake)
    # After an expiry, kazoo opens a new session by itself. The ephemeral znode is then gone.
    if zk.client_id not in (session, None):
        sys.exit(f"{name} has lost its session")
    task = (data or b"").decode()
    if task == "stop":
        break
    print(f"{name} works on: {task}", flush=True)
    changed.wait()
zk.stop()
