"""Keeps a full-text index in SQLite equal to the text values of a DotKV cluster. See docs/guide/feeds.md.

The changes and the token are stored in one transaction, so the program can be killed at any time.
"""
import argparse
import itertools
import sqlite3
import sys
import time

import grpc
from dotkv.feed.v1 import feed_pb2, feed_pb2_grpc

SCHEMA = """
create table if not exists position (id integer primary key, token text);
create table if not exists keys (id integer primary key, key text unique, part integer, expires integer);
create virtual table if not exists texts using fts5(text);
create trigger if not exists gone after delete on keys begin delete from texts where rowid = old.id; end;
"""
CHANNEL = [("grpc.keepalive_time_ms", 10_000), ("grpc.max_receive_message_length", 64 << 20)]
RETRIED = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.RESOURCE_EXHAUSTED, grpc.StatusCode.CANCELLED)


def apply(db, change):
    if change.kind == feed_pb2.RESYNC:
        db.execute("delete from keys where part = ?", (change.partition,))
        return
    db.execute("delete from keys where key = ?", (change.key,))
    text = " ".join(value.value for value in change.content.register.values)
    if change.key and text:
        expires = max((expiry.expires_at.seconds for expiry in change.content.expiries), default=None)
        row = db.execute("insert into keys values (null, ?, ?, ?)", (change.key, change.partition, expires))
        db.execute("insert into texts (rowid, text) values (?, ?)", (row.lastrowid, text))


def follow(db, endpoint, once):
    saved = db.execute("select token from position").fetchone()
    start = {"token": saved[0]} if saved else {"from_beginning": True}
    with grpc.insecure_channel(endpoint, CHANNEL) as channel:
        request = feed_pb2.WatchRequest(until_caught_up=once, **start)
        for response in feed_pb2_grpc.FeedServiceStub(channel).Watch(request):
            for change in response.changes:
                apply(db, change)
            if response.token:
                db.execute("delete from keys where expires < ?", (time.time(),))
                db.execute("replace into position values (1, ?)", (response.token,))
                db.commit()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("index", help="the file of the index")
    parser.add_argument("--endpoints", default="localhost:3001,localhost:3002,localhost:3003")
    parser.add_argument("--search", help="catch up, print the keys that match, and end")
    options = parser.parse_args()
    db = sqlite3.connect(options.index)
    db.executescript(SCHEMA)
    for endpoint in itertools.cycle(options.endpoints.split(",")):
        try:
            follow(db, endpoint, options.search is not None)
            break
        except grpc.RpcError as error:
            db.rollback()
            if error.code() not in RETRIED:
                sys.exit(error.details())
            time.sleep(0.5)
    query = "select key from keys join texts on texts.rowid = id where texts match ? order by key"
    for (key,) in db.execute(query, (options.search,)):
        print(key)


if __name__ == "__main__":
    main()
