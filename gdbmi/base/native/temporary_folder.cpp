#include "gdbmi/base/native/temporary_folder.h"

#include <cstdlib>
#include <mutex>
#include <set>

namespace stopline {

namespace {

/// The folders that exist now. There is one such list in the program.
class ExistingFolders {
  public:
    static ExistingFolders& instance() {
        static ExistingFolders all;
        return all;
    }

    void add(TemporaryFolder& folder) {
        const std::scoped_lock lock(m_mutex);
        m_folders.insert(&folder);
    }

    void forget(TemporaryFolder& folder) {
        const std::scoped_lock lock(m_mutex);
        m_folders.erase(&folder);
    }

  private:
    ExistingFolders() {
        std::at_quick_exit([] { instance().deleteAll(); });
    }

    void deleteAll() {
        const std::scoped_lock lock(m_mutex);
        for (TemporaryFolder* folder : m_folders) {
            folder->remove();
        }
    }

    std::mutex m_mutex;
    std::set<TemporaryFolder*> m_folders;
};

} // namespace

TemporaryFolder::TemporaryFolder() : TemporaryFolder(QString()) {}

TemporaryFolder::TemporaryFolder(const QString& pattern) : QTemporaryDir(pattern) {
    ExistingFolders::instance().add(*this);
}

TemporaryFolder::~TemporaryFolder() {
    ExistingFolders::instance().forget(*this);
}

} // namespace stopline
