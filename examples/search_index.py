"""Keeps a full-text index in SQLite equal to the text values of a DotKV cluster. See docs/guide/feeds.md.

The changes and the token are stored in one transaction, so the program can be killed at any time.
"""
import argparse
import sqlite3
import sys
import time

import dotkv

SCHEMA = """
create table if not exists position (id integer primary key, token text);
create table if not exists keys (id integer primary key, key text unique, part integer, expires integer);
create virtual table if not exists texts using fts5(text);
create trigger if not exists gone after delete on keys begin delete from texts where rowid = old.id; end;
"""
# What is not text is not indexed.
TEXT_ONLY = dotkv.Codec(str.encode, lambda data: data.decode() if data.decode(errors="ignore").encode() == data else "")


def apply(db, change):
    if change.kind is dotkv.ChangeKind.RESYNC:
        db.execute("delete from keys where part = ?", (change.partition,))
        return
    db.execute("delete from keys where key = ?", (change.key,))
    text = " ".join(change.content.values)
    if change.key and text:
        expires = max((int(instant.timestamp()) for instant in change.content.expiries), default=None)
        row = db.execute("insert into keys values (null, ?, ?, ?)", (change.key, change.partition, expires))
        db.execute("insert into texts (rowid, text) values (?, ?)", (row.lastrowid, text))


def follow(db, feeds, once):
    (token,) = db.execute("select max(token) from position").fetchone()
    with feeds.watch(token=token, from_beginning=True, until_caught_up=once) as watch:
        for batch in watch.batches():
            for change in batch.changes:
                apply(db, change)
            if batch.token:
                db.execute("delete from keys where expires < ?", (time.time(),))
                db.execute("replace into position values (1, ?)", (batch.token,))
                db.commit()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("index", help="the file of the index")
    parser.add_argument("--endpoints", default="localhost:3001,localhost:3002,localhost:3003")
    parser.add_argument("--search", help="catch up, print the keys that match, and end")
    options = parser.parse_args()
    db = sqlite3.connect(options.index)
    db.executescript(SCHEMA)
    try:
        with dotkv.DotKv(options.endpoints) as cluster:
            follow(db, cluster.feeds(TEXT_ONLY, TEXT_ONLY), options.search is not None)
    except dotkv.DotKvError as error:
        sys.exit(str(error))
    query = "select key from keys join texts on texts.rowid = id where texts match ? order by key"
    for (key,) in db.execute(query, (options.search,)):
        print(key)


if __name__ == "__main__":
    main()
