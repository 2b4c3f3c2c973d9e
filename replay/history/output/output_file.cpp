#include "replay/history/output/output_file.h"

#include "gdbmi/source/source_file.h"

#include <QDir>
#include <QFileInfo>
#include <QSaveFile>
#include <QTemporaryDir>

#include <cerrno>
#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Error outputError(const QString& reason) {
    return {ErrorCode::Unavailable, reason};
}

bool hasSourceName(const QFileInfo& file) {
    static const QStringList suffixes =
        u"c cc cpp cxx c++ cppm h hh hpp hxx h++ inc inl ipp tpp tcc cu cuh hip s fh fi py pyx pxd jl rs sh mk cmake"_s
            .split(u' ');
    static const QStringList names{u"makefile"_s, u"gnumakefile"_s, u"cmakelists.txt"_s};
    return suffixes.contains(file.suffix().toLower()) || names.contains(file.fileName().toLower()) ||
           source::isFortranFile(file.fileName().toStdString());
}

bool isProgram(const QString& path) {
    QFile file(path);
    const QByteArray start = file.open(QIODevice::ReadOnly) ? file.read(4) : QByteArray();
    return start == "\177ELF" || start.startsWith("#!");
}

bool isPipeOrDevice(const QString& path) {
    const QFileInfo file(path);
    return file.exists() && !file.isFile() && !file.isDir();
}

Status openReplacement(QSaveFile& file) {
    if (const QFileInfo old(file.fileName()); old.isFile()) {
        if (hasSourceName(old) || hasSourceName(QFileInfo(old.canonicalFilePath()))) {
            return outputError(u"it is a source file, which Stopline does not replace"_s);
        }
        if (isProgram(old.filePath())) {
            return outputError(u"it is a program, which Stopline does not replace"_s);
        }
    }
    return file.open(QIODevice::WriteOnly) ? Status(Unit{}) : outputError(file.errorString());
}

Status fillAndFlush(QFileDevice& file, const OutputFiller& fill) {
    const bool filled = fill(file);
    if (file.error() != QFileDevice::NoError || (filled && !file.flush())) {
        return outputError(file.errorString());
    }
    return filled ? Status(Unit{}) : Error{ErrorCode::Cancelled, u"its contents were not completed"_s};
}

} // namespace

Status checkOutput(const QString& path) {
    QSaveFile file(path);
    return isPipeOrDevice(path) ? Status(Unit{}) : openReplacement(file);
}

Status writeOutput(const QString& path, const OutputFiller& fill, OutputAccess access) {
    if (QFile stream(path); isPipeOrDevice(path)) {
        return stream.open(QIODevice::WriteOnly) ? fillAndFlush(stream, fill)
                                                 : outputError(stream.errorString());
    }
    QSaveFile file(path);
    if (Status opened = openReplacement(file); !opened) {
        return opened;
    }
    if (access == OutputAccess::OwnerOnly && !file.setPermissions(QFile::ReadOwner | QFile::WriteOwner)) {
        return outputError(file.errorString());
    }
    // QSaveFile::commit() ignores the errors of its own flush and fsync. NFS reports a full quota only there.
    if (Status written = fillAndFlush(file, fill); !written) {
        return written;
    }
    if (::fsync(file.handle()) != 0 && errno != EINVAL && errno != ENOSYS) {
        return outputError(qt_error_string(errno));
    }
    return file.commit() ? Status(Unit{}) : outputError(file.errorString());
}

Status writeOutput(const QString& path, const QByteArray& bytes, OutputAccess access) {
    return writeOutput(
        path, [&bytes](QIODevice& file) { return file.write(bytes) == bytes.size(); }, access);
}

Status writeOutputDirectory(const QString& path, const std::function<Status(const QString&)>& fill) {
    const QFileInfo target(QDir::cleanPath(path));
    QDir().mkpath(target.path());
    const QTemporaryDir scratch(target.absoluteFilePath() + u".XXXXXX"_s);
    if (!scratch.isValid()) {
        return outputError(scratch.errorString());
    }
    const QString part = scratch.filePath(u"part"_s); // unlike its parent, it gets the usual permissions
    if (Status filled = fill(part); !filled) {
        return filled;
    }
    return QDir().rename(part, target.filePath())
               ? Status(Unit{})
               : outputError(u"the complete directory cannot be given that name"_s);
}

} // namespace stopline::replay
