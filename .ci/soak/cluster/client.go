package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	nodes := []string{"127.0.0.1:" + os.Args[1]}
	go run("go-redis-refresh", &redis.ClusterOptions{Addrs: nodes, ClusterStateReloadInterval: 5 * time.Second})
	run("go-redis", &redis.ClusterOptions{Addrs: nodes})
}

func run(name string, options *redis.ClusterOptions) {
	ctx := context.Background()
	client := redis.NewClusterClient(options)

	written := client.MSet(ctx, name+":a", 1, name+":b", 1)
	var keys atomic.Int64
	listed := client.ForEachMaster(ctx, func(ctx context.Context, primary *redis.Client) error {
		found, err := primary.Keys(ctx, name+":*").Result()
		keys.Add(int64(len(found)))
		return err
	})
	loaded := client.ScriptLoad(ctx, "return 1")
	err := errors.Join(written.Err(), listed, loaded.Err(), client.DBSize(ctx).Err(),
		client.EvalSha(ctx, loaded.Val(), []string{name}).Err(), client.SPublish(ctx, name, "hello").Err())
	if err != nil || keys.Load() != 2 {
		log.Fatal(keys.Load(), err)
	}

	key := "{steady}" + name
	for ; ; time.Sleep(200 * time.Millisecond) {
		if err := errors.Join(client.Set(ctx, key, 1, 0).Err(), client.Get(ctx, key).Err()); err != nil {
			fmt.Printf("%s %q\n", name, err)
		} else {
			fmt.Println(name, "ok")
		}
	}
}
