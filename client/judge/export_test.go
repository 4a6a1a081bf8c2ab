package judge

// CombineGaps is for the tests.
var CombineGaps = combineGaps
