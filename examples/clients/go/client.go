package main

import (
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"example/clients/dotkv"
)

const (
	timeout    = 20 * time.Second
	tryTimeout = 2 * time.Second
)

// Errors after which a retry through another node may succeed. All others are final.
var retried = map[codes.Code]bool{
	codes.Unavailable: true, codes.DeadlineExceeded: true, codes.Aborted: true, codes.ResourceExhausted: true,
}

// Client calls one of several nodes, and the next one after a failure. Goroutines may share it.
type Client struct {
	nodes   []dotkv.ReplicationServiceClient
	current atomic.Int64
	Retries atomic.Int64
}

func NewClient(endpoints []string) (*Client, error) {
	client := &Client{}
	for _, endpoint := range endpoints {
		connection, err := grpc.NewClient(endpoint,
			grpc.WithTransportCredentials(insecure.NewCredentials()),
			// Detects a dead machine within 15 s. A node accepts one ping per second.
			grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
			// Reconnects within a second to a node that was down.
			grpc.WithConnectParams(grpc.ConnectParams{
				Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, MaxDelay: time.Second},
				MinConnectTimeout: 2 * time.Second,
			}))
		if err != nil {
			return nil, err
		}
		client.nodes = append(client.nodes, dotkv.NewReplicationServiceClient(connection))
	}
	return client, nil
}

// RequestID identifies one write. All its attempts use the same id, so they are one write.
func RequestID() string { return rand.Text() }

// mayBeApplied tells whether a write that has failed can take effect nevertheless.
func mayBeApplied(err error) bool {
	for _, detail := range status.Convert(err).Details() {
		if write, ok := detail.(*dotkv.WriteOutcome); ok {
			return write.GetOutcome() != dotkv.Outcome_NOT_APPLIED
		}
	}
	return status.Code(err) != codes.ResourceExhausted
}

// markRetry marks a request as a retry if it is a write, and tells whether it is one.
func markRetry(request any) bool {
	switch write := request.(type) {
	case *dotkv.PutRequest:
		write.Retry = true
	case *dotkv.DeleteRequest:
		write.Retry = true
	case *dotkv.UpdateRequest:
		write.Retry = true
	default:
		return false
	}
	return true
}

// Call makes one call, and retries it through the next node until the timeout.
func Call[Q, R any](client *Client, method func(dotkv.ReplicationServiceClient, context.Context, Q) (R, error), request Q) (R, error) {
	end := time.Now().Add(timeout)
	isRetry := false
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		node := client.current.Load()
		deadline := time.Now().Add(tryTimeout)
		if deadline.After(end) {
			deadline = end
		}
		ctx, cancel := context.WithDeadline(context.Background(), deadline)
		response, err := method(client.nodes[node], ctx, request)
		cancel()
		if err == nil || !retried[status.Code(err)] || time.Now().Add(pause).After(end) {
			if err != nil && isRetry {
				err = fmt.Errorf("an earlier attempt may have been applied: %w", err)
			}
			return response, err
		}
		isRetry = isRetry || (mayBeApplied(err) && markRetry(request))
		client.current.CompareAndSwap(node, (node+1)%int64(len(client.nodes)))
		client.Retries.Add(1)
		time.Sleep(time.Duration(mathrand.Int63n(int64(pause))))
	}
}

func (client *Client) Put(request *dotkv.PutRequest) (*dotkv.PutResponse, error) {
	request.RequestId, request.Retry = RequestID(), false
	return Call(client, func(node dotkv.ReplicationServiceClient, ctx context.Context, request *dotkv.PutRequest) (*dotkv.PutResponse, error) {
		return node.Put(ctx, request)
	}, request)
}

func (client *Client) Update(request *dotkv.UpdateRequest) (*dotkv.UpdateResponse, error) {
	request.RequestId, request.Retry = RequestID(), false
	return Call(client, func(node dotkv.ReplicationServiceClient, ctx context.Context, request *dotkv.UpdateRequest) (*dotkv.UpdateResponse, error) {
		return node.Update(ctx, request)
	}, request)
}

func (client *Client) Get(request *dotkv.GetRequest) (*dotkv.GetResponse, error) {
	return Call(client, func(node dotkv.ReplicationServiceClient, ctx context.Context, request *dotkv.GetRequest) (*dotkv.GetResponse, error) {
		return node.Get(ctx, request)
	}, request)
}

func (client *Client) Read(request *dotkv.ReadRequest) (*dotkv.ReadResponse, error) {
	return Call(client, func(node dotkv.ReplicationServiceClient, ctx context.Context, request *dotkv.ReadRequest) (*dotkv.ReadResponse, error) {
		return node.Read(ctx, request)
	}, request)
}
