#include "app/cli/qt_platform.h"

#include "gdbmi/base/process/proc_files.h"

#include <QCoreApplication>
#include <QDir>
#include <QFileInfo>

#include <dlfcn.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QString inBundle(const QString& name) {
    return QDir::cleanPath(QFileInfo(QString::fromLatin1(process::kOwnProgramLink)).canonicalPath() +
                           u"/../lib/stopline/"_s + name);
}

/// The system's configuration may be missing, or written for a much older Fontconfig. Qt Gui loads the
/// library.
void loadFontConfiguration(const QString& file) {
    const auto create = reinterpret_cast<void* (*)()>(::dlsym(RTLD_DEFAULT, "FcConfigCreate"));
    const auto load =
        reinterpret_cast<int (*)(void*, const char*, int)>(::dlsym(RTLD_DEFAULT, "FcConfigParseAndLoad"));
    const auto select = reinterpret_cast<int (*)(void*)>(::dlsym(RTLD_DEFAULT, "FcConfigSetCurrent"));
    if (create == nullptr || load == nullptr || select == nullptr) {
        return;
    }
    constexpr int kReportErrors = 1;
    void* configuration = create();
    if (load(configuration, QFile::encodeName(file).constData(), kReportErrors) != 0) {
        select(configuration);
    }
}

} // namespace

bool useBundledQt() {
    const QString plugins = inBundle(u"plugins"_s);
    if (!QFileInfo::exists(plugins)) {
        return false;
    }
    QCoreApplication::setLibraryPaths({plugins}); // a module's QT_PLUGIN_PATH belongs to another Qt
    loadFontConfiguration(inBundle(u"fonts/fonts.conf"_s));
    return true;
}

WindowPlatform::WindowPlatform(const char* program, bool hasDisplay) : m_words{program} {
    const bool isBundle = useBundledQt();
    if (isBundle) {
        m_words << "-platformpluginpath" << QFile::encodeName(inBundle(u"plugins/platforms"_s));
    }
    if (!hasDisplay) {
        m_words << "-platform"
                << "offscreen";
    } else if (isBundle && !qgetenv("QT_QPA_PLATFORM").startsWith("offscreen")) {
        m_words << "-platform"
                << "xcb"; // also on a Wayland desktop
    }
    for (QByteArray& word : m_words) {
        m_pointers.push_back(word.data());
    }
    m_pointers.push_back(nullptr);
    m_count = int(m_words.size());
}

} // namespace stopline::app
