#include "tracelib/files/store_lease.h"

#include "tracelib/files/staged_file.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sys/xattr.h>

namespace stopline::files {

namespace {

/// A flag that is removed when the store holds the only copy of some file.
constexpr std::string_view kDisposable = "disposable";

/// A symbolic link to the place where the store was created.
constexpr std::string_view kHome = "home";

constexpr std::string_view kUniquePart = "XXXXXX";

/// A finished store gets this suffix before it is erased. Half erased, it may lack the files by which an
/// abandoned store is recognised.
constexpr std::string_view kErasingSuffix = ".erasing";

/// A copied or moved store still names the files of its old place. Up to release 0.2.0 a store did not note
/// its place; the journal of its own directory then tells.
bool isAtHome(const Store& store) {
    if (StorePath home; sys::readLink(store.at(kHome).c_str(), home)) {
        return home.view() == store.settings().root.view();
    }
    return sys::exists(store.bucket(kDirectories, parentOf(store.settings().root)).c_str());
}

/// The name includes the host, because some cluster file systems lock only within one host.
StorePath leaseFile(const Store& store) {
    char host[HOST_NAME_MAX + 1] = {};
    gethostname(host, sizeof host - 1);
    return store.at("lease-") << host;
}

/// Empty, with errno set, on failure. The debugger's realpath() would escape bytes that are not UTF-8.
std::string canonicalDirectory(const std::string& directory) {
    const sys::File opened(directory.c_str(), O_PATH | O_DIRECTORY);
    Path path;
    return opened && sys::readLink(sys::descriptorLink(opened.fd()).c_str(), path) ? path.c_str() : "";
}

} // namespace

StoreLease::StoreLease(const Settings& settings, int lock)
    : m_store(settings), m_lock(leaseFile(m_store).c_str(), O_RDWR),
      m_alone(flock(m_lock.fd(), lock) == 0 && lock == LOCK_EX) {}

std::unique_ptr<StoreLease> StoreLease::create(const std::string& directory, std::uint64_t copyLimit) {
    const std::string canonical = canonicalDirectory(directory);
    std::string root = (std::filesystem::path(canonical) / kStorePrefix).string().append(kUniquePart);
    errno = canonical.empty() ? errno : ENAMETOOLONG;
    if (canonical.empty() || root.size() > kMaxStoreRoot || mkdtemp(root.data()) == nullptr) {
        return nullptr;
    }
    removexattr(root.c_str(), kDefaultAcl); // a private file gets the ACL of its own directory when published
    Settings settings;
    settings.copyLimit = copyLimit;
    settings.root.assign(root);
    const Store store(settings);
    const bool hasLeaseFile = static_cast<bool>(sys::File(leaseFile(store).c_str(), O_RDWR | O_CREAT));
    std::unique_ptr<StoreLease> lease(new StoreLease(settings));
    if (!hasLeaseFile || !sys::makeDirectory(store.at(kDirectories).c_str()) ||
        !sys::makeDirectory(store.at(kWriteLogs).c_str()) ||
        !sys::makeSymlink(root.c_str(), store.at(kHome).c_str()) || !store.setFlag(kJournalComplete) ||
        !store.setFlag(kDisposable)) {
        const int cause = errno;
        lease.reset();
        sys::eraseTree(settings.root);
        errno = cause;
        return nullptr;
    }
    std::ofstream(store.at(".gitignore").c_str()) << "*\n";
    lease->m_creator = true;
    return lease;
}

std::unique_ptr<StoreLease> StoreLease::join(const Settings& settings) {
    return std::unique_ptr<StoreLease>(Store(settings).flag(kDirectories) ? new StoreLease(settings)
                                                                          : nullptr);
}

void StoreLease::recoverAbandoned(const std::string& directory) {
    const std::string canonical = canonicalDirectory(directory);
    sys::forEachName(canonical.c_str(), [&](std::string_view name) {
        if (!name.starts_with(kStorePrefix)) {
            return;
        }
        Settings settings;
        (settings.root << canonical).descend(name);
        sys::Status status;
        if (!sys::status(settings.root.c_str(), status) || !S_ISDIR(status.st_mode) ||
            status.st_uid != geteuid()) {
            return;
        }
        if (name.size() == kStorePrefix.size() + kUniquePart.size() + kErasingSuffix.size() &&
            name.ends_with(kErasingSuffix)) {
            sys::eraseTree(settings.root);
        } else if (Store(settings).flag(kDisposable) && isAtHome(Store(settings))) {
            const StoreLease last(settings);
        }
    });
}

void StoreLease::recoverWhenUnused(const std::string& root) {
    Settings settings;
    settings.root.assign(root);
    if (isAtHome(Store(settings))) {
        const StoreLease last(settings, LOCK_EX);
    }
    recoverAbandoned(std::string(parentOf(root)));
}

StoreLease::~StoreLease() {
    if (!settings().host.view().empty()) {
        Publisher::publish(m_store, Publisher::Pass::Final);
        return;
    }
    if (!m_alone) {
        flock(m_lock.fd(), LOCK_UN);
        // Without working locks only the creator knows that the store is no longer needed.
        if (flock(m_lock.fd(), LOCK_EX | LOCK_NB) != 0 && (errno == EWOULDBLOCK || !m_creator)) {
            return;
        }
    }
    sys::forEachName(settings().root.c_str(), [this](std::string_view name) {
        if (takeField(name, '-') == "run") {
            endRun(takeHex(name, '-'));
        }
    });
    if (m_store.flag(kDisposable)) {
        const StorePath finished = StorePath(settings().root) << kErasingSuffix;
        const bool renamed = sys::move(settings().root.c_str(), finished.c_str());
        m_lock.close(); // NFS keeps a directory that holds an open file
        sys::eraseTree(renamed ? finished : settings().root);
    }
}

Store StoreLease::ofRun(std::uint64_t run) const {
    Settings chosen = settings();
    chosen.run = run;
    return Store(chosen);
}

bool StoreLease::beginRun(std::uint64_t run) const {
    const Layer layer = Layer::ofRun(run);
    return sys::makeDirectory(m_store.at(layer.name()).c_str()) && m_store.setFlag(layer.intact()) &&
           m_store.setFlag(layer.standing(Standing::Behind));
}

bool StoreLease::setStanding(std::uint64_t run, Standing standing) const {
    const Layer layer = Layer::ofRun(run);
    return std::ranges::any_of(
        std::array{Standing::Behind, Standing::Furthest, Standing::Repeats, Standing::Differs},
        [&](Standing old) {
            return sys::move(m_store.at(layer.standing(old)).c_str(),
                             m_store.at(layer.standing(standing)).c_str());
        });
}

PublishReport StoreLease::finishRun(std::uint64_t run) const {
    return Publisher::publish(ofRun(run), Publisher::Pass::Exited);
}

PublishReport StoreLease::endRun(std::uint64_t run) const {
    const Layer layer = Layer::ofRun(run);
    PublishReport report = Publisher::publish(ofRun(run), Publisher::Pass::Final);
    if (!report.complete) {
        m_store.clearFlag(kDisposable);
        setStanding(run, Standing::Kept);
    } else if (!m_store.flag(layer.standing(Standing::Kept))) {
        // The flags go first: in a half-removed layer, files would look as if the program had deleted them.
        const sys::Lock lock(m_store.at("lock-publish").c_str());
        for (const Standing standing : {Standing::Furthest, Standing::Repeats, Standing::Differs}) {
            m_store.clearFlag(layer.standing(standing));
        }
        sys::eraseTree(m_store.at(layer.name()));
    }
    return report;
}

} // namespace stopline::files
