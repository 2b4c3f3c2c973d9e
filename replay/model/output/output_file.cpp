#include "replay/model/output/output_file.h"

#include "gdbmi/source/source_file.h"

#include <QDir>
#include <QFileInfo>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <QTemporaryFile>

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <optional>
#include <sys/stat.h>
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

Error systemOutputError() {
    return outputError(qt_error_string(errno));
}

std::optional<struct stat> statusOfOutput(const QString& path) {
    struct stat status {};
    return ::stat(QFile::encodeName(path).constData(), &status) == 0 ? std::optional(status) : std::nullopt;
}

/// Opening a redirected descriptor by its name would write over the output that it already has.
std::optional<int> ownDescriptorOf(const QString& path) {
    const QRegularExpression numbered(uR"(^/(?:dev|proc/self)/fd/(\d+)$)"_s);
    if (const QRegularExpressionMatch match = numbered.match(path); match.hasMatch()) {
        return match.captured(1).toInt();
    }
    const std::optional<struct stat> named = statusOfOutput(path);
    for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO}) {
        struct stat own {};
        if (named && ::fstat(descriptor, &own) == 0 && own.st_dev == named->st_dev &&
            own.st_ino == named->st_ino) {
            return descriptor;
        }
    }
    return std::nullopt;
}

Result<int> openDirectOutput(const QString& path) {
    const std::optional<int> own = ownDescriptorOf(path);
    const int descriptor = own ? ::fcntl(*own, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
                               : ::open(QFile::encodeName(path).constData(), O_WRONLY | O_CLOEXEC | O_NOCTTY);
    if (descriptor < 0) {
        return systemOutputError();
    }
    return descriptor;
}

/// The name behind all symbolic links. No file need have it.
QString linkedOutputName(const QString& path) {
    constexpr int kMostLinks = 40;
    QFileInfo file(path);
    if (file.exists()) {
        return file.canonicalFilePath();
    }
    for (int links = 0; links < kMostLinks && file.isSymLink(); ++links) {
        file.setFile(file.symLinkTarget());
    }
    return file.filePath();
}

Result<OutputSample> sampleOfOutput(const QString& path) {
    constexpr qint64 kHeadBytes = 64 << 10;
    constexpr qint64 kTailBytes = 256 << 10; // a SARIF report ends with the texts of all rules
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) {
        return outputError(u"it exists and cannot be read (%1)"_s.arg(file.errorString()));
    }
    OutputSample sample;
    sample.head = file.read(kHeadBytes);
    file.seek(std::max<qint64>(file.size() - kTailBytes, 0));
    sample.tail = file.read(kTailBytes);
    if (file.error() != QFileDevice::NoError) {
        return outputError(u"it exists and cannot be read (%1)"_s.arg(file.errorString()));
    }
    return sample;
}

Status checkOutputContents(const QFileInfo& file, const OutputKind& kind) {
    const Result<OutputSample> sample = sampleOfOutput(file.filePath());
    if (!sample) {
        return sample.error();
    }
    const QByteArray& head = sample.value().head;
    if (!head.isEmpty() && kind.recognises(sample.value())) {
        return Unit{};
    }
    if (hasSourceName(file) || hasSourceName(QFileInfo(file.canonicalFilePath()))) {
        return outputError(u"it is a source file, which Stopline does not replace"_s);
    }
    if (head.startsWith("\177ELF") || head.startsWith("#!")) {
        return outputError(u"it is a program, which Stopline does not replace"_s);
    }
    return head.isEmpty() ? Status(Unit{}) : outputError(u"it exists and is no %1"_s.arg(kind.name));
}

/// A temporary file is private from its creation.
Status openReplacement(QTemporaryFile& file, const QString& path, const OutputKind& kind) {
    if (Status replaceable = checkReplaceable(path, kind); !replaceable) {
        return replaceable;
    }
    file.setFileTemplate(linkedOutputName(path) + u".XXXXXX"_s);
    return file.open() ? Status(Unit{}) : outputError(file.errorString());
}

Status fillAndFlush(QFileDevice& file, const OutputFiller& fill) {
    const bool filled = fill(file);
    if (file.error() != QFileDevice::NoError || (filled && !file.flush())) {
        return outputError(file.errorString());
    }
    return filled ? Status(Unit{}) : Error{ErrorCode::Cancelled, u"its contents were not completed"_s};
}

} // namespace

bool isOutputStream(const QString& path) {
    const std::optional<struct stat> status = statusOfOutput(path);
    return status && (S_ISFIFO(status->st_mode) || S_ISCHR(status->st_mode) || ownDescriptorOf(path));
}

Status checkReplaceable(const QString& path, const OutputKind& kind) {
    const QFileInfo file(path);
    if (!file.exists() || isOutputStream(path)) {
        return Unit{};
    }
    if (!file.isFile()) {
        return outputError(file.isDir() ? u"it is a directory"_s : u"it is no regular file"_s);
    }
    if (Status sameKind = checkOutputContents(file, kind); !sameKind) {
        return sameKind;
    }
    return file.isWritable() ? Status(Unit{}) : outputError(u"it is write-protected"_s);
}

Status checkOutput(const QString& path, const OutputKind& kind) {
    QTemporaryFile trial;
    return isOutputStream(path) ? Status(Unit{}) : openReplacement(trial, path, kind);
}

Status writeOutput(const QString& path, const OutputKind& kind, const OutputFiller& fill) {
    if (isOutputStream(path)) {
        const Result<int> descriptor = openDirectOutput(path);
        if (!descriptor) {
            return descriptor.error();
        }
        QFile stream;
        return stream.open(descriptor.value(), QIODevice::WriteOnly, QFileDevice::AutoCloseHandle)
                   ? fillAndFlush(stream, fill)
                   : outputError(stream.errorString());
    }
    QTemporaryFile file;
    if (Status opened = openReplacement(file, path, kind); !opened) {
        return opened;
    }
    if (Status written = fillAndFlush(file, fill); !written) {
        return written;
    }
    // NFS reports a full quota only here.
    if (::fsync(file.handle()) != 0 && errno != EINVAL && errno != ENOSYS) {
        return systemOutputError();
    }
    // Filling can take minutes, in which the job may have created a file of this name.
    if (Status replaceable = checkReplaceable(path, kind); !replaceable) {
        return replaceable;
    }
    const QByteArray complete = QFile::encodeName(file.fileName());
    if (std::rename(complete.constData(), QFile::encodeName(linkedOutputName(path)).constData()) != 0) {
        return systemOutputError();
    }
    file.setAutoRemove(false);
    return Unit{};
}

Status writeOutput(const QString& path, const OutputKind& kind, const QByteArray& bytes) {
    return writeOutput(path, kind, [&bytes](QIODevice& file) { return file.write(bytes) == bytes.size(); });
}

Result<int> openGrowingOutput(const QString& path, const OutputKind& kind) {
    if (isOutputStream(path)) {
        return openDirectOutput(path);
    }
    if (const Status replaceable = checkReplaceable(path, kind); !replaceable) {
        return replaceable.error();
    }
    const QByteArray name = QFile::encodeName(linkedOutputName(path));
    // Other hard links keep their contents, and another user's file cannot be made private.
    const std::optional<struct stat> earlier = statusOfOutput(path);
    if (earlier && (earlier->st_nlink > 1 || earlier->st_uid != ::geteuid()) &&
        ::unlink(name.constData()) != 0) {
        return systemOutputError();
    }
    const int descriptor =
        ::open(name.constData(), O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (descriptor < 0) {
        return systemOutputError();
    }
    ::fchmod(descriptor, S_IRUSR | S_IWUSR); // fails only on a file system without permissions
    return descriptor;
}

Status writeOutputDirectory(const QString& path, const std::function<Status(const QString&)>& fill) {
    const QFileInfo target(QDir::cleanPath(path));
    if (target.exists() || target.isSymLink()) {
        return outputError(u"it exists already, and must be a new directory"_s);
    }
    QDir().mkpath(target.path());
    const QTemporaryDir scratch(target.absoluteFilePath() + u".XXXXXX"_s);
    if (!scratch.isValid()) {
        return outputError(scratch.errorString());
    }
    const QString part = scratch.filePath(u"part"_s);
    if (Status filled = fill(part); !filled) {
        return filled;
    }
    QFile::setPermissions(part, QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner);
    return QDir().rename(part, target.filePath())
               ? Status(Unit{})
               : outputError(u"the complete directory cannot be given that name"_s);
}

} // namespace stopline::replay
