package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
)

// operation is one line of a history: a client's request for one key, and the response.
type operation struct {
	Client int    `json:"client"`
	Kind   string `json:"kind"` // one of kinds
	Key    string `json:"key"`
	// Value is what put and cas write. No two operations write the same value.
	Value string `json:"value"`
	// Expected is what cas compares with; nil is a key that does not exist.
	Expected *string `json:"expected"`
	// Call and Return are nanoseconds on a single clock. Without Return, the operation may take effect later or never.
	Call   int64  `json:"call"`
	Return *int64 `json:"return"`
	// Was is the previous value in etcd's response; nil is a key that did not exist.
	Was *string `json:"was"`
	// Done is whether the comparison of cas succeeded.
	Done bool `json:"done"`

	// openDelete numbers the deletes of a key that have no response; see settle.
	openDelete int
}

var kinds = []string{"get", "put", "delete", "cas"}

func (op operation) isKnown() bool { return op.Return != nil }

const lineBytesMax = 64 * 1024

// readHistory returns the operations of each key.
func readHistory(source io.Reader) (map[string][]operation, error) {
	keys := make(map[string][]operation)
	lines := bufio.NewScanner(source)
	lines.Buffer(nil, lineBytesMax)
	for number := 1; lines.Scan(); number++ {
		var op operation
		if err := json.Unmarshal(lines.Bytes(), &op); err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		if !slices.Contains(kinds, op.Kind) || op.Key == "" {
			return nil, fmt.Errorf("line %d: %q of key %q is not a valid operation", number, op.Kind, op.Key)
		}
		keys[op.Key] = append(keys[op.Key], op)
	}
	return keys, lines.Err()
}
