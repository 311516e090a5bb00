// A program that is its own cluster. It starts three copies of itself, each with a node inside. They
// replicate a collection, and go on when one of them is killed.
package main

/*
#cgo pkg-config: grape_server
#include <grape/server.h>
#include <stdlib.h>
*/
import "C"

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"unsafe"

	grape "github.com/grapedb/grape/bindings/go"
)

const nodeCount = 3

// cStrings returns the texts as C strings, followed by NULL. The memory is never freed.
func cStrings(texts []string) **C.char {
	list := (**C.char)(C.calloc(C.size_t(len(texts)+1), C.size_t(unsafe.Sizeof(uintptr(0)))))
	for i, text := range texts {
		unsafe.Slice(list, len(texts))[i] = C.CString(text)
	}
	return list
}

// runNode prints the URL of its node, and runs until its standard input ends.
func runNode(settings []string) error {
	options := C.grape_server_options{
		struct_size: C.sizeof_grape_server_options,
		settings:    cStrings(settings),
		environment: cStrings(os.Environ()),
	}
	var server *C.grape_server
	status := C.grape_server_create(&options, &server)
	defer C.grape_server_free(server)
	if status < 0 || C.grape_server_start(server) < 0 {
		return errors.New(C.GoString(C.grape_server_error(server)))
	}
	fmt.Println(C.GoString(C.grape_server_url(server)))
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

type node struct {
	process *exec.Cmd
	input   io.Closer
	output  *bufio.Reader
}

// startNodes starts the copies. The founders of a cluster must know each other's addresses.
func startNodes(folder string) ([]node, error) {
	var listeners []net.Listener
	var addresses []string
	for range nodeCount {
		free, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		listeners, addresses = append(listeners, free), append(addresses, free.Addr().String())
	}
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	token := "GRAPE__CLUSTER__TOKEN=" + rand.Text() // other users can see arguments, but not variables
	var nodes []node
	for i, address := range addresses {
		_, port, _ := net.SplitHostPort(address)
		process := exec.Command(program,
			"storage.storage_path="+filepath.Join(folder, fmt.Sprint("node", i)),
			"service.http_port=0", "service.grpc_port=0",
			"cluster.p2p.host=127.0.0.1", "cluster.p2p.port="+port,
			"cluster.bootstrap="+strings.Join(addresses, ","))
		process.Env, process.Stderr = append(os.Environ(), token), os.Stderr
		input, inputErr := process.StdinPipe()
		output, outputErr := process.StdoutPipe()
		if err := errors.Join(inputErr, outputErr, listeners[i].Close(), process.Start()); err != nil {
			return nodes, err
		}
		nodes = append(nodes, node{process, input, bufio.NewReader(output)})
	}
	return nodes, nil
}

// use is ordinary code. Only the argument of Open differs from that for a directory.
func use(url string, killNode func() error) error {
	ctx := context.Background()
	db, err := grape.Open(url)
	if err != nil {
		return err
	}
	defer db.Close()
	points, err := db.CreateCollection(ctx, "points", grape.CreateCollection{Vectors: grape.Dim(2)})
	if err != nil {
		return err
	}
	for id := range uint64(100) {
		if id == 50 {
			if err := killNode(); err != nil {
				return err
			}
			fmt.Println("killed a node after 50 points")
		}
		point := grape.PointInput{ID: grape.ID(id), Vector: grape.Vector{1, float32(id)}}
		if _, err := points.Upsert(ctx, grape.UpsertPoints{Points: []grape.PointInput{point}}); err != nil {
			return err
		}
	}
	count, err := points.Count(ctx, nil)
	fmt.Println("the other nodes have", count, "points")
	return err
}

func runCluster() error {
	folder, err := os.MkdirTemp("", "grape-cluster")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	nodes, err := startNodes(folder)
	defer func() {
		for _, each := range nodes {
			_ = each.input.Close()
		}
		for _, each := range nodes {
			_ = each.process.Wait()
		}
	}()
	if err != nil {
		return err
	}
	var hosts []string
	for _, each := range nodes {
		url, err := each.output.ReadString('\n')
		if err != nil {
			return fmt.Errorf("a node has not started: %w", err)
		}
		hosts = append(hosts, strings.TrimPrefix(strings.TrimSpace(url), "http://"))
	}
	return use("http://"+strings.Join(hosts, ","), nodes[0].process.Process.Kill)
}

func main() {
	run := runCluster
	if len(os.Args) > 1 {
		run = func() error { return runNode(os.Args[1:]) }
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
