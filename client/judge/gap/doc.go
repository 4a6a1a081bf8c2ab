// Package gap lists what a verdict can leave out. A stored gap finds its text here by its kind.
package gap
