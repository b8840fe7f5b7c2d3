package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	// Locating a violation takes longer than detecting it.
	explainingMax = 20 * time.Second
	shownBefore   = 4
	shownAfter    = 6
)

// explain prints the end of the longest valid linearization, and the operations that cannot follow it.
func explain(key string, ops []porcupine.Operation, picture string) {
	fmt.Printf("not linearizable: key %s\n", key)
	_, info := porcupine.CheckOperationsVerbose(model, ops, explainingMax)
	if picture != "" {
		if err := porcupine.VisualizePath(model, info, picture); err != nil {
			fmt.Printf("failed to write the visualization %s: %v\n", picture, err)
		}
	}
	longest := longestOrder(info)
	fmt.Println("The longest valid linearization ends with:")
	show(longest[max(0, len(longest)-shownBefore):])
	left := slices.DeleteFunc(slices.Clone(ops), func(op porcupine.Operation) bool {
		return slices.ContainsFunc(longest, func(other porcupine.Operation) bool { return isSame(op, other) })
	})
	slices.SortFunc(left, func(a, b porcupine.Operation) int { return int(a.Call - b.Call) })
	fmt.Println("None of these operations can come next:")
	show(left[:min(shownAfter, len(left))])
}

func longestOrder(info porcupine.LinearizationInfo) []porcupine.Operation {
	var longest []porcupine.Operation
	for _, partition := range info.PartialLinearizationsOperations() {
		for _, order := range partition {
			if len(order) > len(longest) {
				longest = order
			}
		}
	}
	return longest
}

func isSame(a, b porcupine.Operation) bool {
	return a.Call == b.Call && a.ClientId == b.ClientId
}

func show(ops []porcupine.Operation) {
	for _, op := range ops {
		input := op.Input.(operation)
		answered := "never"
		if input.isKnown() {
			answered = fmt.Sprintf("at %.3f ms", float64(*input.Return)/1e6)
		}
		fmt.Printf("  client %d, called at %.3f ms, returned %s: %s\n",
			input.Client, float64(input.Call)/1e6, answered, describe(input))
	}
}
