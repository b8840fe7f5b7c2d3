package main

import (
	"fmt"
	"hash/maphash"

	"github.com/anishathalye/porcupine"
)

// register is the state of one key.
type register struct {
	exists bool
	value  string
	// openDeletes counts the deletes without a response that took effect; see settle.
	openDeletes int
}

func (state register) holds(value *string) bool {
	return state.exists == (value != nil) && (value == nil || state.value == *value)
}

func textOf(value *string) string {
	if value == nil {
		return "nothing"
	}
	return *value
}

var hashSeed = maphash.MakeSeed()

// model describes the behavior of one etcd key.
var model = porcupine.Model{
	Init:              func() any { return register{} },
	Step:              func(state, input, _ any) (bool, any) { return step(state.(register), input.(operation)) },
	Hash:              func(state any) uint64 { return maphash.String(hashSeed, state.(register).value) },
	DescribeOperation: func(input, _ any) string { return describe(input.(operation)) },
}

// step returns whether op is valid in state, and the resulting state.
func step(state register, op operation) (bool, register) {
	comparisonHolds := op.Kind == "cas" && state.holds(op.Expected)
	if op.isKnown() && (!state.holds(op.Was) || op.Done != comparisonHolds) {
		return false, state
	}
	if !op.isKnown() && op.Kind == "delete" {
		if op.openDelete != state.openDeletes {
			return false, state
		}
		state.openDeletes++
	}
	switch {
	case op.Kind == "put", comparisonHolds:
		state.exists, state.value = true, op.Value
	case op.Kind == "delete":
		state.exists, state.value = false, ""
	}
	return true, state
}

func describe(op operation) string {
	asked := op.Kind
	switch op.Kind {
	case "put":
		asked = "put " + op.Value
	case "cas":
		asked = fmt.Sprintf("put %s if the value is %s", op.Value, textOf(op.Expected))
	}
	if !op.isKnown() {
		return asked + ": no response"
	}
	return fmt.Sprintf("%s: the previous value was %s", asked, textOf(op.Was))
}
