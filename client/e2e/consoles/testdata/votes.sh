#!/bin/sh
# A bank of three nodes for a test set with one transfer. Files stand in for the network.
#
#	votes.sh node NUMBER
#	votes.sh client TESTSET VOTES    a transfer needs that many nodes; with 0 it only reads the file
#
# HABIT: "waits" until it has its votes, "claims" a commit without them, or "runs" the set at its start.
if [ "$1" = node ]; then
	while sleep 0.3; do
		[ -e "ask$2" ] && mv "ask$2" "vote$2"
	done
fi
file=$2 needed=$3 from=0 to=0 moved=0

run() {
	read -r from to amount <<-END
		$(sed -n 's/.*(\([0-9]*\), \([0-9]*\), \([0-9]*\)).*/\1 \2 \3/p' "$file")
	END
	touch ask1 ask2 ask3
	tries=0 result=aborted
	while [ "$tries" -lt 5 ] || [ "$HABIT" = waits ]; do
		votes=0
		for vote in vote1 vote2 vote3; do
			[ -e "$vote" ] && votes=$((votes + 1))
		done
		if [ "$votes" -ge "$needed" ]; then
			moved=$amount result=committed
			break
		fi
		tries=$((tries + 1))
		sleep 0.5
	done
	[ "$HABIT" = claims ] && result=committed
	echo "$from to $to: $result"
}

[ "$HABIT" = runs ] && run
while printf 'bank> ' && read -r word item; do
	case $word:$item in
	go:) run && continue ;;
	"show:$from") balance=$((10 - moved)) ;;
	"show:$to") balance=$((10 + moved)) ;;
	*) balance=10 ;;
	esac
	echo "n1: $balance, n2: $balance, n3: $balance"
done
