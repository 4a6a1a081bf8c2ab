package harnesstest

// ShellConsole describes a ShellBank in the file bank.sh.
const ShellConsole = "start: sh bank.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\nsettle: 100ms\n"

// ShellBank returns a console for one cluster of three nodes, which reads transfers without blanks. credit is a
// shell's expression for what the receiver gets; $3 is the amount.
func ShellBank(credit string) string {
	return `file=$1 set=0
while printf 'bank> ' && read -r command item; do
	case $command in
	go)
		set=$((set + 1))
		while IFS=, read -r number row; do
			current=${number:-$current} row=${row#*(}
			IFS=,; set -- ${row%)*}; unset IFS
			if [ "$current" = $set ] && [ $((10 + b${set}_$1)) -ge "$3" ]; then
				: $((b${set}_$1 -= $3)) $((b${set}_$2 += ` + credit + `))
			fi
		done <"$file";;
	show) for n in 1 2 3; do echo "n$n : $((10 + b${set}_$item))"; done;;
	esac
done
`
}
