// Measures searches in Go, for run.sh.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	grape "github.com/grapedb/grape/bindings/go"
)

const rounds, calls = 40, 5000

func main() {
	db, err := grape.Open("calls.grape")
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()
	points := db.Collection("points")
	query := grape.QueryPoints{Query: grape.Vector{0: 1, 127: 0}, Limit: 10, WithPayload: grape.None}
	best := time.Hour
	for range rounds {
		start := time.Now()
		for range calls {
			if _, err := points.Search(context.Background(), query); err != nil {
				log.Fatal(err)
			}
		}
		best = min(best, time.Since(start))
	}
	fmt.Println(best.Seconds() * 1e6 / calls)
}
