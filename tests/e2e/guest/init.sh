#!/busybox sh
# shellcheck shell=sh
# The guest's first process. It builds a root file system on the disk, and runs a shell on the second serial port.
set -e
/busybox mkdir -p /bin /dev /root
/busybox --install -s /bin
export PATH=/bin
mount -t devtmpfs dev /dev
for module in /modules/*; do
    insmod "$module"
done

mount -t ext4 /dev/vda /root
while read -r tag folder; do
    mkdir -p "/root$folder"
    mount -t 9p -o ro,trans=virtio,version=9p2000.L,cache=loose,msize=512000 "$tag" "/root$folder"
done </shares

cd /root
for name in bin sbin lib lib64; do
    ln -s "usr/$name" "$name"
done
mkdir -p dev proc sys run tmp var/tmp home/user
chmod 1777 tmp var/tmp
chown 1000:1000 home/user
ln -s /run var/run
mount -t devtmpfs dev dev
mkdir dev/pts dev/shm
ln -s /proc/self/fd dev/fd
mount -t devpts -o ptmxmode=666 pts dev/pts
mount -t tmpfs shm dev/shm
mount -t proc proc proc
mount -t sysfs sys sys
mount -t cgroup2 cgroup sys/fs/cgroup
mount -t tmpfs -o mode=755 run run

printf '%s\n' root:x:0:0::/:/bin/sh user:x:1000:1000::/home/user:/bin/sh nobody:x:65534:65534::/:/bin/false >run/passwd
echo '127.0.0.1 localhost guest' >run/hosts
mount --bind run/passwd etc/passwd
mount --bind run/hosts etc/hosts
hostname guest
ip link set lo up

# shellcheck disable=SC2094 # a terminal, not a file
exec <dev/ttyS1 >dev/ttyS1 2>&1
stty raw -echo
echo ready
export PATH=/usr/sbin:/usr/bin
exec /busybox switch_root /root /bin/sh -c 'cat | sh'
