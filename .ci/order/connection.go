package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"
)

type outcome int

// Of the outcomes of several replies, the greatest counts.
const (
	acknowledged outcome = iota
	aborted              // by WATCH, without an effect
	refused              // without an effect
	unknown              // takes effect at any later time, or never
	unexpected           // an error that no fault explains
)

func outcomeOf(errorText string) outcome {
	switch code, _, _ := strings.Cut(errorText, " "); code {
	case "TRYAGAIN", "EXECABORT", "LOADING":
		return refused
	case "UNKNOWN":
		return unknown
	}
	return unexpected
}

// A connection speaks RESP2. Unlike a library, it never sends a command again.
type connection struct {
	port   int
	socket net.Conn
	reader *bufio.Reader
}

func (c *connection) open() (err error) {
	if c.socket == nil {
		c.socket, err = net.DialTimeout("tcp", address(c.port), 5*time.Second)
		c.reader = bufio.NewReader(c.socket)
	}
	return err
}

func (c *connection) close() {
	if c.socket != nil {
		c.socket.Close()
		c.socket = nil
	}
}

// call sends one request, or those of one transaction, and returns the last reply.
func (c *connection) call(requests ...[]string) (reply string, result outcome) {
	if c.open() != nil {
		return "no connection", refused
	}
	var bytes []byte
	for _, words := range requests {
		bytes = fmt.Appendf(bytes, "*%d\r\n", len(words))
		for _, word := range words {
			bytes = fmt.Appendf(bytes, "$%d\r\n%s\r\n", len(word), word)
		}
	}
	c.socket.SetDeadline(time.Now().Add(30 * time.Second))
	_, err := c.socket.Write(bytes)
	for i := 0; i < len(requests) && err == nil; i++ {
		reply, result, err = readReply(c.reader)
	}
	if err != nil {
		c.close()
		return "connection lost or timed out", unknown
	}
	return reply, result
}

// readReply gives nil as the empty text, and joins the parts of an array with spaces.
func readReply(reader *bufio.Reader) (string, outcome, error) {
	line, err := reader.ReadString('\n')
	if err != nil {
		return "", unknown, err
	}
	kind, text := line[0], strings.TrimSpace(line[1:])
	size, _ := strconv.Atoi(text)
	switch {
	case kind == '+' || kind == ':':
		return text, acknowledged, nil
	case kind == '-':
		return text, outcomeOf(text), nil
	case kind == '$' && size < 0:
		return "", acknowledged, nil
	case kind == '$':
		bytes := make([]byte, size+2)
		_, err := io.ReadFull(reader, bytes)
		return string(bytes[:size]), acknowledged, err
	case kind == '*' && size < 0:
		return "aborted", aborted, nil
	case kind == '*':
		return readArray(reader, size)
	}
	return line, unexpected, nil
}

func readArray(reader *bufio.Reader, size int) (string, outcome, error) {
	parts, worst := make([]string, size), acknowledged
	for i := range parts {
		part, result, err := readReply(reader)
		if err != nil {
			return "", unknown, err
		}
		parts[i], worst = part, max(worst, result)
	}
	return strings.Join(parts, " "), worst, nil
}
