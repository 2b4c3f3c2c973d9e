#pragma once

#include "gdbmi/gdb/gdb_session.h"

namespace stopline::replay {

/// C includes C++.
enum class LanguageId : std::uint8_t { Unknown, C, Fortran, Python };

/// Judges by the suffix. The language is unknown for a file that several languages include, such as a .h
/// file.
[[nodiscard]] LanguageId languageOfFile(const QString& path);

/// A frame of a stopped thread. Only a compiled frame can have an unknown language.
struct FrameId {
    /// It counts among the compiled frames, or among the interpreted ones. A negative level means the
    /// selected frame.
    int level = -1;
    LanguageId language = LanguageId::Unknown;

    FrameId() = default;
    FrameId(int frameLevel, LanguageId frameLanguage) : level(frameLevel), language(frameLanguage) {}
    FrameId(const mi::Frame& frame);

    [[nodiscard]] bool interpreted() const { return language == LanguageId::Python; }
    /// The released form: the `level` that scripts and editors see. It grows outwards.
    [[nodiscard]] int number() const;
    [[nodiscard]] static FrameId fromNumber(int number);
    [[nodiscard]] bool operator==(const FrameId& other) const { return number() == other.number(); }
};

} // namespace stopline::replay
