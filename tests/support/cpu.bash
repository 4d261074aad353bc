# How busy the machine is. For tests/run.sh and .ci/run.

# cpu_ticks: prints how long all cores have been idle since the boot, and how long they have been there.
cpu_ticks() {
  local user nice system idle iowait irq softirq steal
  read -r _ user nice system idle iowait irq softirq steal _ </proc/stat
  echo "$((idle + iowait)) $((user + nice + system + idle + iowait + irq + softirq + steal))"
}

idle_percent_since() { # TICKS: as cpu_ticks printed them
  local now
  now=$(cpu_ticks)
  echo $((100 * (${now% *} - ${1% *}) / (${now#* } - ${1#* } + 1)))
}
