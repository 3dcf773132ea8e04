package main

import (
	"encoding/binary"
	"fmt"
	"net"
	"syscall"
)

// A socketQuery is the message inet_diag_req_v2 of sock_diag(7), with its header.
type socketQuery struct {
	Header           syscall.NlMsghdr
	Family, Protocol uint8
	_                [6]byte
	Ports            [2][2]byte
	Addresses        [2][16]byte
	_                uint32
	Cookie           uint64
}

// otherEnd names the other socket of a local connection as /proc/PID/fd does. It is empty if that socket is gone.
// A search in /proc/net/tcp costs so much that nodes which reconnect would starve the whole cluster.
func otherEnd(connection net.Conn) string {
	const byFamily, inodeAt, anyCookie = 20, syscall.SizeofNlMsghdr + 68, ^uint64(0)
	query := socketQuery{Family: syscall.AF_INET, Protocol: syscall.IPPROTO_TCP, Cookie: anyCookie}
	query.Header = syscall.NlMsghdr{Len: uint32(binary.Size(query)), Type: byFamily, Flags: syscall.NLM_F_REQUEST}
	for i, end := range []net.Addr{connection.RemoteAddr(), connection.LocalAddr()} {
		binary.BigEndian.PutUint16(query.Ports[i][:], uint16(end.(*net.TCPAddr).Port))
		copy(query.Addresses[i][:], end.(*net.TCPAddr).IP.To4())
	}
	kernel, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return ""
	}
	defer syscall.Close(kernel)
	request, _ := binary.Append(nil, binary.NativeEndian, query)
	if _, err := syscall.Write(kernel, request); err != nil {
		return ""
	}
	answer := make([]byte, 4096)
	if size, _ := syscall.Read(kernel, answer); size < inodeAt+4 || binary.NativeEndian.Uint16(answer[4:]) != byFamily {
		return ""
	}
	return fmt.Sprintf("socket:[%d]", binary.NativeEndian.Uint32(answer[inodeAt:]))
}
