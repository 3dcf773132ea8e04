package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	var nodes []string
	for _, port := range os.Args[1:] {
		nodes = append(nodes, "127.0.0.1:"+port)
	}
	client := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName:    "mymaster",
		SentinelAddrs: nodes,
		ReadTimeout:   3 * time.Second,
	})
	for ; ; time.Sleep(200 * time.Millisecond) {
		if err := client.Set(context.Background(), "go-redis", 1, 0).Err(); err != nil {
			fmt.Println("go-redis", err)
		} else {
			fmt.Println("go-redis ok")
		}
	}
}
