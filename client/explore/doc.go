// Package explore runs the schedules of package schedule on real nodes until one fails, and has
// package shrink confirm and reduce it.
package explore
