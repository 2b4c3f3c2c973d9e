#!/busybox sh
# shellcheck shell=sh
# The guest's first process. It mounts the disk and the host's folders, and runs a shell on the virtual console.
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
    mount -t 9p -o trans=virtio,version=9p2000.L,cache=loose,msize=512000 "$tag" "/root$folder"
done </shares

cd /root
mount -t devtmpfs dev dev
mkdir -p dev/pts dev/shm home/user opt/busybox
chown 1000:1000 home/user
chmod 1777 tmp
ln -s /proc/self/fd dev/fd
mount -t devpts -o ptmxmode=666 pts dev/pts
mount -t tmpfs shm dev/shm
mount -t proc proc proc
mount -t sysfs sys sys
chroot . /bin/busybox --install -s /opt/busybox
hostname guest
ip link set lo up

# shellcheck disable=SC2094 # a terminal, not a file
exec <dev/hvc0 >dev/hvc0 2>&1
stty raw -echo
echo ready
export PATH=/usr/bin:/bin:/opt/busybox
exec /busybox switch_root /root /bin/sh -c 'cat | sh'
