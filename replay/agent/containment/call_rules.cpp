#include "replay/agent/containment/call_rules.h"

#include "tracelib/machine/machine.h"

#include <fcntl.h>
#include <sys/ipc.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/syscall.h>

namespace stopline::containment {

namespace {

/// The files that the arguments of a call name, by the arguments' indices.
class FileArguments {
  public:
    explicit FileArguments(const SystemCall& call) : m_call(call) {}

    [[nodiscard]] FileTarget descriptor(std::size_t index) const {
        return FileTarget::find(m_call, m_call.integer(index), "", Follow::Yes);
    }
    [[nodiscard]] FileTarget path(std::size_t index, Follow follow = Follow::No) const {
        return find(AT_FDCWD, index, follow);
    }
    /// A directory's descriptor, followed by a path or by null.
    [[nodiscard]] FileTarget pathAt(std::size_t index, Follow follow = Follow::No) const {
        const bool hasPath = m_call.arguments.at(index + 1) != 0;
        return hasPath ? find(m_call.integer(index), index + 1, follow) : descriptor(index);
    }
    [[nodiscard]] Follow followsUnless(std::size_t index, int flags) const {
        return Follow((m_call.integer(index) & flags) == 0);
    }

  private:
    [[nodiscard]] FileTarget find(int directory, std::size_t index, Follow follow) const {
        const std::optional<std::string> text = m_call.text(index);
        return text ? FileTarget::find(m_call, directory, *text, follow) : FileTarget();
    }

    const SystemCall& m_call;
};

Objection checkFileCall(const SystemCall& call, FileRules& files) {
    constexpr const char* kChangeAttributes = "change the attributes of";
    const FileArguments file(call);
    switch (call.number) {
    case SYS_open:
        return files.checkOpen(file.path(0, file.followsUnless(1, O_NOFOLLOW)), call.integer(1));
    case SYS_openat:
        return files.checkOpen(file.pathAt(0, file.followsUnless(2, O_NOFOLLOW)), call.integer(2));
    case SYS_creat:
        return files.checkOpen(file.path(0, Follow::Yes), O_WRONLY | O_CREAT | O_TRUNC);
    case SYS_truncate:
        return files.checkChange(file.path(0, Follow::Yes), "write to");
    case SYS_mkdir:
    case SYS_mknod:
        return files.checkCreation(file.path(0));
    case SYS_mkdirat:
    case SYS_mknodat:
        return files.checkCreation(file.pathAt(0));
    case SYS_symlink:
        return files.checkCreation(file.path(1));
    case SYS_symlinkat:
        return files.checkCreation(file.pathAt(1));
    case SYS_unlink:
    case SYS_rmdir:
        return files.checkChange(file.path(0), "remove");
    case SYS_unlinkat:
        return files.checkChange(file.pathAt(0), "remove");
    case SYS_rename:
    case SYS_link:
        return files.checkNewName(file.path(0), file.path(1));
    case SYS_renameat:
    case SYS_renameat2:
        return files.checkNewName(file.pathAt(0), file.pathAt(2));
    case SYS_linkat:
        return files.checkNewName(file.pathAt(0, Follow((call.integer(4) & AT_SYMLINK_FOLLOW) != 0)),
                                  file.pathAt(2));
    case SYS_chmod:
    case SYS_chown:
    case SYS_utime:
    case SYS_utimes:
    case SYS_setxattr:
    case SYS_removexattr:
        return files.checkChange(file.path(0, Follow::Yes), kChangeAttributes);
    case SYS_lchown:
    case SYS_lsetxattr:
    case SYS_lremovexattr:
        return files.checkChange(file.path(0), kChangeAttributes);
    case SYS_fchmod:
    case SYS_fchown:
    case SYS_fsetxattr:
    case SYS_fremovexattr:
        return files.checkChange(file.descriptor(0), kChangeAttributes);
    case SYS_fchmodat:
    case SYS_futimesat:
        return files.checkChange(file.pathAt(0, Follow::Yes), kChangeAttributes);
    case SYS_fchownat:
        return files.checkChange(file.pathAt(0, file.followsUnless(4, AT_SYMLINK_NOFOLLOW)),
                                 kChangeAttributes);
    case SYS_utimensat:
        return files.checkChange(file.pathAt(0, file.followsUnless(3, AT_SYMLINK_NOFOLLOW)),
                                 kChangeAttributes);
    case SYS_ioctl:
        return files.checkIoctl(file.descriptor(0), std::uint32_t(call.integer(1)));
    default:
        return "make system call " + std::to_string(call.number) + ", whose effects cannot be contained";
    }
}

} // namespace

Objection checkCall(const SystemCall& call, FileRules& files, SocketRules& sockets,
                    const JobProcesses& processes) {
    constexpr pid_t kAllProcesses = -1;
    switch (call.number) {
    case SYS_bind:
        return sockets.checkBind(call);
    case SYS_listen:
        sockets.noteSocket(call);
        return std::nullopt;
    case SYS_connect:
        return sockets.checkPeer(call, call.arguments[1], std::uint32_t(call.integer(2)));
    case SYS_sendto:
        return sockets.checkPeer(call, call.arguments[4], std::uint32_t(call.integer(5)));
    case SYS_sendmsg:
        return sockets.checkMessages(call, 1);
    case SYS_sendmmsg:
        return sockets.checkMessages(call, call.integer(2));
    case SYS_kill: // signal 0 only asks whether the process exists
        return call.integer(1) == 0 ? std::nullopt : processes.checkTarget(call.integer(0));
    case SYS_tkill:
    case SYS_tgkill:
    case SYS_rt_sigqueueinfo:
    case SYS_rt_tgsigqueueinfo:
    case SYS_process_vm_writev:
    case SYS_prlimit64:
    case SYS_sched_setaffinity:
    case SYS_sched_setscheduler:
    case SYS_sched_setparam:
    case SYS_sched_setattr:
    case SYS_move_pages:
    case SYS_migrate_pages:
        return processes.checkTarget(call.integer(0));
    case SYS_setpriority:
        return processes.checkTarget(call.integer(0) == PRIO_PROCESS ? call.integer(1) : kAllProcesses);
    case SYS_shmget:
        return call.integer(0) == IPC_PRIVATE ? std::nullopt : Objection("use named System V memory");
    case SYS_shmctl:
        return call.integer(1) == IPC_INFO ? std::nullopt : processes.checkSegment(call.integer(0));
    case SYS_shmat:
        return processes.checkSegment(call.integer(0));
    default:
        return checkFileCall(call, files);
    }
}

} // namespace stopline::containment
