import sys
import time

from redis import RedisError
from redis.sentinel import Sentinel

nodes = [("127.0.0.1", int(port)) for port in sys.argv[1:]]
client = Sentinel(nodes, socket_timeout=2).master_for("mymaster")
while True:
    try:
        client.set("redis-py", 1)
        print("redis-py ok", flush=True)
    except RedisError as error:
        print("redis-py", error, flush=True)
    time.sleep(0.2)
