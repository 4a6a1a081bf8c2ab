package diagnosis

// Update is the flag -update, which the tests of both packages share.
var Update = update
