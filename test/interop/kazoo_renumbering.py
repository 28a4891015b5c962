"""kazoo moves with a write in flight: python3 kazoo_renumbering.py FIRST SECOND.

It prints each step that it has reached, and waits for a line before it goes on.
"""
import socket
import sys
import threading

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException

first, second = sys.argv[1:3]

holder = KazooClient(second, timeout=60)
holder.start(60)
holder.create('/lock', ephemeral=True)

rival = KazooClient(first + ',' + second, timeout=60, randomize_hosts=False)
rival.start(60)
moved = threading.Event()
rival.add_listener(lambda state: moved.set() if state == KazooState.CONNECTED else None)
input('connected\n')

rival.create_async('/job')
input('sent\n')

rival._connection._socket.shutdown(socket.SHUT_RDWR)
moved.wait(60)
try:
    print(rival.create('/lock', ephemeral=True))
except KazooException as error:
    print(type(error).__name__)
