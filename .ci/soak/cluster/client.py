import sys
import time

from redis.cluster import RedisCluster
from redis.exceptions import RedisClusterException, RedisError

client = RedisCluster("127.0.0.1", int(sys.argv[1]), decode_responses=True)

keys = [f"py:{number}" for number in range(10)]
client.mset_nonatomic(dict.fromkeys(keys, 1))
assert set(client.scan_iter("py:*")) == set(keys)
assert client.evalsha(client.script_load("return redis.call('GET', KEYS[1])"), 1, keys[0]) == "1"
client.xadd("stream", {"field": 1})
assert client.xread({"stream": 0})
listener = client.pubsub()
listener.ssubscribe("news")
listener.get_sharded_message(timeout=5)
assert client.spublish("news", "hello") == 1
assert client.publish("news", "hello") == 0
listener.close()

while True:
    try:
        client.set("{steady}redis-py", 1)
        client.get("{steady}redis-py")
        print("redis-py ok", flush=True)
    except (RedisError, RedisClusterException) as error:
        print("redis-py", error, flush=True)
    time.sleep(0.2)
