package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"
)

var httpClient = http.Client{Timeout: 30 * time.Second}

type status struct {
	Members                                               []struct{ Name string }
	Homes                                                 []string
	PartitionsWhole, PartitionsJoining, PartitionsLeaving int
}

// get returns the body of a node's answer, or nil unless that is a success.
func (c *cluster) get(slot int, path string) []byte {
	response, err := httpClient.Get("http://" + address(c.mainPort(slot)) + path)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return nil
	}
	return body
}

// status is empty if the node does not answer.
func (c *cluster) status(slot int, path string) (s status) {
	json.Unmarshal(c.get(slot, path), &s)
	return s
}

// isWhole tells whether all nodes serve, and see all replicas vote and none move.
func (c *cluster) isWhole() bool {
	members := c.members()
	return !slices.ContainsFunc(members, func(slot int) bool { return c.get(slot, "/health") == nil }) &&
		!slices.ContainsFunc(members, func(slot int) bool {
			s := c.status(slot, "/v1/cluster")
			return len(s.Members) != len(members) || s.PartitionsJoining+s.PartitionsLeaving > 0 ||
				c.status(slot, "/v1/cluster/health").PartitionsWhole != partitions
		})
}

func (c *cluster) awaitWhole() error { return await("the cluster is whole", patience, c.isWhole) }

func (c *cluster) hasPartitions(slot int) bool {
	var layout struct{ Partitions json.RawMessage }
	json.Unmarshal(c.get(slot, "/v1/cluster/layout"), &layout)
	return strings.Contains(string(layout.Partitions), `"`+c.slots[slot].name+`"`)
}

// home returns the slot of the node that runs the commands, or -1. Only INFO knows of a takeover.
func (c *cluster) home() int {
	first := c.members()[0]
	homes := c.status(first, "/v1/cluster").Homes
	redis := connection{port: c.redisPort(first)}
	defer redis.close()
	info, _ := redis.call([]string{"INFO"})
	for _, line := range strings.Fields(info) {
		if name, found := strings.CutPrefix(line, "dotkv_home:"); found && name != "" {
			homes = []string{name}
		}
	}
	return slices.IndexFunc(c.slots, func(n *node) bool { return n != nil && slices.Contains(homes, n.name) })
}

func (c *cluster) leave(slot int) error {
	c.slots[slot].main.mayEnd.Store(true)
	request := strings.NewReader(fmt.Sprintf(`{"node": %q}`, c.slots[slot].name))
	response, err := httpClient.Post("http://"+address(c.mainPort(slot))+"/v1/cluster/leave", "application/json", request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		return fmt.Errorf("node %d cannot leave: %s", slot, body)
	}
	return nil
}
