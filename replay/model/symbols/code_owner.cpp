#include "replay/model/symbols/code_owner.h"

#include "gdbmi/gdb/gdb_libraries.h"

#include <QFileInfo>
#include <QRegularExpression>

#include <mutex>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Conda, Spack and EasyBuild each leave a directory of their own in an installation's prefix.
bool isInPackagePrefix(const QString& path) {
    const QString prefix = path.section(u'/', 0, -3);
    return !prefix.isEmpty() &&
           std::ranges::any_of(std::array{u"/conda-meta"_s, u"/.spack"_s, u"/easybuild"_s},
                               [&](const QString& mark) { return QFileInfo::exists(prefix + mark); });
}

CodeOwner classifyModule(const QString& path) {
    static const QRegularExpression runtime(
        uR"(/(ld-linux[^/]*|lib(c|m|mvec|dl|rt|pthread|i?omp5?|c\+\+(abi)?|ffi)[-.][0-9.]*so[0-9.]*|)"
        uR"(libclang_rt[^/]*|(lib)?python[0-9.]*(\.so[0-9.]*)?)$|^\[)"_s);
    if (mi::hasRuntimeName(path) || runtime.match(path).hasMatch()) {
        return CodeOwner::Runtime;
    }
    if (path.contains(u"/libboost_mpi") || ownerOfSource(path) == CodeOwner::Binding) {
        return CodeOwner::Binding;
    }
    const bool installed = mi::isSystemPath(path) || path.startsWith(u"/usr/bin/") || isInPackagePrefix(path);
    return installed ? CodeOwner::Library : ownerOfSource(path);
}

} // namespace

CodeOwner ownerOfModule(const QString& path) {
    static std::mutex lock;
    static QHash<QString, CodeOwner> known;
    const std::lock_guard guard(lock);
    const auto found = known.constFind(path);
    return found != known.constEnd() ? *found : *known.insert(path, classifyModule(path));
}

CodeOwner ownerOfSource(const QString& path) {
    static const QRegularExpression installed(
        uR"(^/usr/(include|lib)/|/(site|dist)-packages/|/lib/python3[0-9.]*/|/include/c\+\+/)"_s);
    if (path.contains(u"-packages/mpi4py/")) {
        return CodeOwner::Binding;
    }
    return installed.match(path).hasMatch() ? CodeOwner::Library : CodeOwner::User;
}

} // namespace stopline::replay
