// The shared libraries of a process as gdb announces them, and which of them are the user's own.
#pragma once

#include "gdbmi/gdb/gdb_session.h"
#include "gdbmi/mi/mi_record.h"

#include <QByteArray>
#include <QHash>
#include <QString>
#include <QStringList>
#include <QVector>

namespace stopline::mi {

/// A regular expression of gdb that matches exactly this path.
[[nodiscard]] QByteArray libraryPattern(const QString& path);
/// A basic regular expression that no path in a system directory matches and all others do: for -catch-load.
[[nodiscard]] QByteArray notSystemPattern();

/// The file is in a library directory of the system.
[[nodiscard]] bool isSystemPath(const QString& path);
/// A library of MPI, of the compiler or of Stopline, wherever it is installed.
[[nodiscard]] bool hasRuntimeName(const QString& path);
/// A library of the system, of MPI, of the compiler or of Stopline.
[[nodiscard]] bool isRuntimeLibrary(const QString& path);
/// Sanitizer runtimes often have line information, or are linked statically.
[[nodiscard]] bool isSanitizerFrame(const Frame& frame);

/// GNU's library of C++.
[[nodiscard]] bool isCxxLibrary(const QString& path);

class LibraryList {
  public:
    void clear();
    /// Lists these, without symbols, before gdb has announced them.
    void expect(const QVector<Library>& libraries);
    void loaded(const Record& notification);   ///< =library-loaded
    void unloaded(const Record& notification); ///< =library-unloaded
    void setSymbolsLoaded(const QString& path);

    [[nodiscard]] QVector<Library> all() const { return m_libraries; }
    /// False for unknown paths too.
    [[nodiscard]] bool symbolsLoaded(const QString& path) const;
    /// Not the system's (/lib*, /usr/lib*, /usr/local/lib is the user's), MPI's or the debugger's own.
    [[nodiscard]] bool isUsers(const QString& path) const;
    /// Libraries of the user without symbols.
    [[nodiscard]] QStringList usersWithoutSymbols() const;
    /// GNU's library of C++, when it has no symbols yet; else empty.
    [[nodiscard]] QString cxxWithoutSymbols() const;
    /// gdb names no library for a frame with a source line. This adds it for the runtimes of compilers and MPI, whose
    /// builds from conda or Spack have lines.
    void nameRuntime(Frame& frame) const;

  private:
    [[nodiscard]] const Library* find(const QString& path) const;

    QVector<Library> m_libraries;
    QHash<QString, std::pair<quint64, quint64>> m_runtimeCode;
};

} // namespace stopline::mi
