# Creates a network namespace for each of four Pods, as a CNI plugin does, and bridges them to the current namespace.
# `six-0` to `six-3` are IPv6-only, and `both-0` to `both-3` are dual-stack. $1 is the /etc/resolv.conf for all of them.
mount --bind "$1" /etc/resolv.conf
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
# The local cluster test-binds all member addresses before it starts, but they belong to other namespaces.
sysctl -qw net.ipv6.ip_nonlocal_bind=1 net.ipv4.ip_nonlocal_bind=1
# Makes 127.80.7.x routable between namespaces, like any other address.
route_loopback() { $1 sysctl -qw net.ipv4.conf.all.route_localnet=1; $1 ip address replace 127.0.0.1/32 dev lo; $1 ip address delete 127.0.0.1/8 dev lo; }
ip link set lo up
route_loopback ''
ip link add pods type bridge
ip link set pods up
for address in fd71:7:7:6::2/48 fd71:7:7:6::3/48 fd71:7:7:7::2/48; do ip address add $address dev pods nodad; done
ip address add 127.80.7.2/24 dev pods
add_pod() {
  ip netns add "$1"
  ip link add "$1" type veth peer name eth0 netns "$1"
  ip link set "$1" master pods up
  ip -n "$1" link set lo up
  route_loopback "ip netns exec $1"
  ip -n "$1" link set eth0 up
  ip -n "$1" address add "$2" dev eth0 nodad
}
for ordinal in 0 1 2 3; do
  add_pod six-$ordinal fd71:7:7:6::1$ordinal/48
  add_pod both-$ordinal fd71:7:7:7::1$ordinal/48
  ip -n both-$ordinal address add 127.80.7.1$ordinal/24 dev eth0
done
