// Linearizability checks whether a history of etcd client operations is linearizable: whether the operations can be
// put in one order in which each takes effect between its call and its response.
//
//	linearizability [-seconds N] [-picture FILE] HISTORY
//
// HISTORY has one JSON object per line; see operation. The exit status is 0 if the history is linearizable, 1 if it is
// not, 2 if it cannot be read, and 3 if the check exceeds its time or memory limit.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	impossible = 1
	unreadable = 2
	undecided  = 3
)

const memoryBytesMax = 1 << 30

func main() {
	seconds := flag.Int("seconds", 60, "time limit in seconds")
	picture := flag.String("picture", "", "HTML file for the visualization of a history that is not linearizable")
	flag.Parse()
	if flag.NArg() != 1 {
		flag.Usage()
		os.Exit(unreadable)
	}
	keys, err := readFile(flag.Arg(0))
	if err != nil {
		end(unreadable, "failed to read %s: %v", flag.Arg(0), err)
	}
	go watchMemory()
	os.Exit(check(keys, time.Now().Add(time.Duration(*seconds)*time.Second), *picture))
}

func readFile(path string) (map[string][]operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return readHistory(file)
}

// check checks each key separately, because a history is linearizable if and only if the history of each key is.
func check(keys map[string][]operation, deadline time.Time, picture string) int {
	names := make([]string, 0, len(keys))
	total, unknown := 0, 0
	for name, ops := range keys {
		names = append(names, name)
		total += len(ops)
		for _, op := range ops {
			if !op.isKnown() {
				unknown++
			}
		}
	}
	slices.Sort(names)
	for _, name := range names {
		ops := settle(keys[name])
		left := max(time.Millisecond, time.Until(deadline))
		switch porcupine.CheckOperationsTimeout(model, ops, left) {
		case porcupine.Illegal:
			explain(name, ops, picture)
			return impossible
		case porcupine.Unknown:
			fmt.Printf("undecided within the time limit: key %s with %d operations\n", name, len(ops))
			return undecided
		}
	}
	fmt.Printf("linearizable: %d operations on %d keys, %d of them without a response\n", total, len(keys), unknown)
	return 0
}

// watchMemory exits the program before the machine runs out of memory.
func watchMemory() {
	sample := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	for range time.Tick(50 * time.Millisecond) {
		metrics.Read(sample)
		if sample[0].Value.Uint64() > memoryBytesMax {
			end(undecided, "undecided: the check needs more than %d MiB of memory", memoryBytesMax>>20)
		}
	}
}

func end(code int, format string, args ...any) {
	fmt.Printf(format+"\n", args...)
	os.Exit(code)
}
