# shellcheck shell=bash
# Starting and stopping nodes; sourced after lib.sh by up, down and nodectl.

cert() { # cert NAME SUBJECT [SAN]: a key and a certificate of the cluster's CA
  [ -f "$PKI/$1.crt" ] && return
  openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes \
    -keyout "$PKI/$1.key" -out "$PKI/$1.csr" -subj "$2" 2> /dev/null
  {
    echo "keyUsage=critical,digitalSignature,keyEncipherment"
    echo "extendedKeyUsage=clientAuth,serverAuth"
    [ -z "${3:-}" ] || echo "subjectAltName=$3"
  } > "$PKI/$1.ext"
  openssl x509 -req -in "$PKI/$1.csr" -CA "$PKI/ca.crt" -CAkey "$PKI/ca.key" -CAcreateserial \
    -days 3650 -extfile "$PKI/$1.ext" -out "$PKI/$1.tmp" 2> /dev/null
  rm "$PKI/$1.csr" "$PKI/$1.ext"
  mv "$PKI/$1.tmp" "$PKI/$1.crt"
}
kubeconfig() { # kubeconfig CERT FILE; replaced atomically, because clients may be reading it
  cat > "$2.$$" << YAML
apiVersion: v1
kind: Config
clusters: [{name: quorate, cluster: {server: "$API", certificate-authority-data: $(base64 -w0 "$PKI/ca.crt")}}]
users:
- name: $1
  user:
    client-certificate-data: $(base64 -w0 "$PKI/$1.crt")
    client-key-data: $(base64 -w0 "$PKI/$1.key")
contexts: [{name: quorate, context: {cluster: quorate, user: $1}}]
current-context: quorate
YAML
  chmod 600 "$2.$$"
  mv "$2.$$" "$2"
}

make_cgroups() { # the cgroup that node N's kubelet puts its pods under
  local c path controllers
  if [ -f /sys/fs/cgroup/cgroup.controllers ]; then # cgroup v2
    mkdir -p "/sys/fs/cgroup/$CGROUP/node$1"
    for path in /sys/fs/cgroup "/sys/fs/cgroup/$CGROUP" "/sys/fs/cgroup/$CGROUP/node$1"; do
      read -ra controllers < "$path/cgroup.controllers"
      for c in "${controllers[@]}"; do
        echo "+$c" > "$path/cgroup.subtree_control" 2> /dev/null || true
      done
    done
    return
  fi
  for c in /sys/fs/cgroup/*/; do
    mkdir -p "$c$CGROUP/node$1"
    # By default, all Pods together would get only as much CPU time as one busy process of the host.
    [ ! -f "$c$CGROUP/cpu.shares" ] || echo 8192 > "$c$CGROUP/cpu.shares"
    [ -f "${c}cpuset.cpus" ] || continue
    for path in "$c$CGROUP" "$c$CGROUP/node$1"; do
      cat "${c}cpuset.cpus" > "$path/cpuset.cpus"
      cat "${c}cpuset.mems" > "$path/cpuset.mems"
    done
  done
}
remove_cgroups() { # remove_cgroups [nodeN]
  local top i
  for top in /sys/fs/cgroup/"$CGROUP/${1:-}" /sys/fs/cgroup/*/"$CGROUP/${1:-}"; do
    for i in 1 2 3 4 5; do # a killed process leaves its cgroup a little later
      [ -d "$top" ] || break
      find "$top" -depth -type d -exec rmdir {} + 2> /dev/null || sleep "0.$i"
    done
  done
}

has_netns() { nsenter --net="/run/netns/$BRIDGE-node$1" true 2> /dev/null; }
node_net() {
  local n=$1 ns=$BRIDGE-node$1 ip m
  ip=$(node_ip "$n")
  if ! has_netns "$n"; then
    rm -f "/run/netns/$ns" # left over from before a reboot
    ip link del "${BRIDGE}n$n" 2> /dev/null || true
    ip netns add "$ns"
    ip link add "${BRIDGE}n$n" type veth peer name eth0 netns "$ns"
    ip link set "${BRIDGE}n$n" master "$BRIDGE" up
    ip -n "$ns" addr add "$ip/24" dev eth0
    ip -n "$ns" link set eth0 up
    ip -n "$ns" link set lo up
    # A route must exist, although kube-proxy's rules replace the destination.
    ip -n "$ns" route add "$SERVICE_NET.0.0/16" dev eth0
    [ -d /proc/sys/net/bridge ] || modprobe br_netfilter
    nsenter --net="/run/netns/$ns" sysctl -q -w net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
  fi
  ip route replace "$POD_NET.$n.0/24" via "$ip"
  [ "$n" != 1 ] || ip route replace "$SERVICE_NET.0.0/16" via "$ip"
  for m in $(nodes); do
    if [ "$m" = "$n" ] || ! has_netns "$m"; then continue; fi
    ip -n "$ns" route replace "$POD_NET.$m.0/24" via "$(node_ip "$m")"
    ip -n "$BRIDGE-node$m" route replace "$POD_NET.$n.0/24" via "$ip"
  done
}

node_config() {
  local n=$1 dir ip; dir=$(node_dir "$n"); ip=$(node_ip "$n")
  cert "node$n" "/O=system:nodes/CN=system:node:node$n" "DNS:node$n,IP:$ip"
  kubeconfig "node$n" "$dir/kubelet.kubeconfig"
  kubeconfig kube-proxy "$dir/kube-proxy.kubeconfig"
  : > "$dir/resolv.conf"
  cat > "$dir/containerd.toml" << TOML
version = 2
root = "/var/lib/containerd"
state = "/run/containerd"
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs",
  "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.aufs"]
[grpc]
  address = "/run/containerd/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "quorate.test/pause:local"
  # Root may lack CAP_SYS_RESOURCE, without which no process can lower its score.
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "$dir/net.d"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
TOML
  cat > "$dir/net.d/10-bridge.conflist" << JSON
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "ipMasq": false, "hairpinMode": true,
   "ipam": {"type": "host-local", "ranges": [[{"subnet": "$POD_NET.$n.0/24"}]]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
JSON
  cat > "$dir/kubelet.yaml" << YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: $PKI/ca.crt}}
authorization: {mode: Webhook}
tlsCertFile: $PKI/node$n.crt
tlsPrivateKeyFile: $PKI/node$n.key
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
cgroupRoot: /$CGROUP/node$n
failCgroupV1: false
failSwapOn: false
clusterDNS: [$DNS_IP]
clusterDomain: cluster.local
resolvConf: $dir/resolv.conf
# The host's free disk space must not affect the tests, and images cannot be pulled again.
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi, nodefs.available: "0%", nodefs.inodesFree: "0%", imagefs.available: "0%"}
registerNode: true
YAML
  cat > "$dir/kube-proxy.yaml" << YAML
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: iptables
clientConnection: {kubeconfig: $dir/kube-proxy.kubeconfig}
clusterCIDR: $POD_NET.0.0/16
hostnameOverride: node$n
# These limits belong to the whole machine and cannot be set from a network namespace.
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
YAML
}

# Runs as pid 1 of the node, before the pause program takes its place.
node_init() {
  local dir=$1 name=$2 pair
  mount --make-rshared /
  for pair in run:/run log:/var/log kubelet:/var/lib/kubelet containerd:/var/lib/containerd cni:/var/lib/cni; do
    mount --bind "$dir/${pair%%:*}" "${pair#*:}"
  done
  hostname "$name"
  touch "$dir/run/booted"
  exec "$ADDONS/pause"
}

boot_node() { # the node's pid 1
  local n=$1 dir unshare_pid; dir=$(node_dir "$n")
  alive "node$n" && return
  rm -rf "$dir/run" # as a reboot would
  mkdir -p "$dir/run" /var/lib/kubelet /var/lib/containerd /var/lib/cni
  make_cgroups "$n"
  setsid nsenter --net="/run/netns/$BRIDGE-node$n" \
    unshare --mount --uts --pid --fork --kill-child --mount-proc \
    bash -c ". '$KUBE_DIR/lib.sh'; . '$KUBE_DIR/lib-node.sh'; node_init '$dir' 'node$n'" \
    < /dev/null >> "$LOG/node$n.log" 2>&1 9>&- &
  unshare_pid=$!
  wait_for 10 "node$n to boot" test -f "$dir/run/booted"
  unshare_pid=$(< "/proc/$unshare_pid/task/$unshare_pid/children")
  record_pid "node$n" "${unshare_pid% }"
}

import_images() { # imports the images from load-image that this node lacks
  local n=$1 dir tar; dir=$(node_dir "$n")
  for tar in "$KUBE_STATE"/images/*.tar; do
    if [ -f "$tar" ] && [ ! "$dir/images/${tar##*/}" -nt "$tar" ]; then
      ctr_in "$n" images import - < "$tar" > /dev/null
      touch "$dir/images/${tar##*/}"
    fi
  done
}

has_address() { kc get "node/node$1" -o 'jsonpath={.status.addresses}' | grep InternalIP; }

start_node() {
  local n=$1 dir; dir=$(node_dir "$n")
  mkdir -p "$dir"/{kubelet,containerd,cni,log,run,volumes,images,net.d}
  node_net "$n"
  node_config "$n"
  boot_node "$n"
  node_daemon "$n" containerd containerd --config "$dir/containerd.toml"
  wait_for 30 "containerd of node$n" ctr_in "$n" version
  import_images "$n"
  node_daemon "$n" kubelet kubelet --config="$dir/kubelet.yaml" --kubeconfig="$dir/kubelet.kubeconfig" \
    --hostname-override="node$n" --node-ip="$(node_ip "$n")" --node-labels="topology.kubernetes.io/zone=zone$n" --v=1
  node_daemon "$n" kube-proxy kube-proxy --config="$dir/kube-proxy.yaml" --v=1
  wait_for 60 "node$n to report its address" has_address "$n"
  node_daemon "$n" enforcer enforcer --kubeconfig="$KUBE_STATE/admin.kubeconfig" --node="node$n" --services="$SERVICE_NET.0.0/16"
}

stop_node() { # like a power cut: the kernel kills every process in the PID namespace
  local n=$1 part
  stop "node$n" KILL
  for part in kubelet kube-proxy enforcer containerd; do stop "node$n-$part"; done
  remove_cgroups "node$n"
}
