"""kazoo as a client of "Build your own ZooKeeper", with only the operations that the kit has.

fill HOSTS ROOT  changes znodes below ROOT
dump HOSTS       prints the whole tree after a sync, one znode on each line
lock HOSTS       takes a lock, waits for a line on stdin, and then prints what is left of it
"""
import sys

from kazoo.client import KazooClient
from kazoo.retry import KazooRetry

verb, hosts = sys.argv[1:3]
retry = KazooRetry(max_tries=-1, max_delay=0.5, ignore_expire=False)


def connect():
    client = KazooClient(hosts=hosts, timeout=30, connection_retry=retry)
    client.start(timeout=90)
    return client


def fill(root):
    client.create(root + '/a/b', b'deep', makepath=True)
    for result in [client.create_async(root + '/n-', b'x', sequence=True) for _ in range(20)]:
        result.get()
    client.set(root + '/a', b'changed', version=0)
    client.delete(root + '/a/b')
    client.create(root + '/brief', b'', ephemeral=True)


def dump(path):
    data, stat = client.get(path)
    print(path, data or b'', stat)
    for child in sorted(client.get_children(path)):
        if child != 'zookeeper':
            dump(path.rstrip('/') + '/' + child)


def lock():
    rival = connect()
    held, wanted = client.Lock('/lock', 'ada'), rival.Lock('/lock', 'ben')
    client.create('/seat', b'Ada')
    held.acquire()
    print('locked', flush=True)
    sys.stdin.readline()
    print('seat:', retry(rival.get, '/seat')[0].decode())
    print('holders:', retry(wanted.contenders))
    print('ben gets it at once:', wanted.acquire(blocking=False))
    held.release()
    print('ben gets it after the release:', wanted.acquire(timeout=60))
    rival.stop()


client = connect()
if verb == 'fill':
    fill(sys.argv[3])
elif verb == 'dump':
    client.sync('/')
    dump('/')
else:
    lock()
client.stop()
