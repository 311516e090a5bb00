package grape

// #include "grape.h"
import "C"

import (
	"context"
	"encoding/json"
	"runtime"
	"unsafe"
)

// Health is the result of [Database.Health]. docs/reliability.md describes it.
type Health struct {
	// The worst level of the checks: "healthy", "warning" or "critical".
	Level string `json:"level"`
	// For example "ready".
	State string `json:"state"`
	// By name: "store", "background", "memory", "disk" and "search".
	Checks map[string]HealthCheck `json:"checks"`
	// The upper bounds of the buckets in Latencies.Counts, in microseconds. The last bucket has no bound.
	LatencyBoundsUs []uint64 `json:"latency_bounds_us"`
	// By kind of request: "search", "read", "write", "maintenance", "backup" and "restore".
	Latencies map[string]Latencies `json:"latencies"`
}

// HealthCheck is the result of one check.
type HealthCheck struct {
	// "healthy", "warning" or "critical".
	Level   string `json:"level"`
	Message string `json:"message"`
}

// Latencies is a histogram of the durations of requests.
type Latencies struct {
	Calls   uint64   `json:"calls"`
	TotalUs uint64   `json:"total_us"`
	Counts  []uint64 `json:"counts"`
}

// Health checks the store, background work, memory and the disk. It reads no data, so it can be called
// often. The context is only checked at the start.
func (db *Database) Health(ctx context.Context) (Health, error) {
	var health Health
	if err := ctx.Err(); err != nil {
		return health, cancelled(err)
	}
	var report C.grape_buffer
	var failure C.grape_error
	status := C.grape_health(db.handle, nil, &report, &failure)
	runtime.KeepAlive(db)
	if status != C.GRAPE_OK {
		return health, newError(status, &failure)
	}
	defer C.grape_buffer_release(&report)
	err := json.Unmarshal(unsafe.Slice((*byte)(unsafe.Pointer(report.data)), report.size), &health)
	return health, err
}
