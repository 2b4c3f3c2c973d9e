#pragma once

#include "replay/debugger/session/inspect/whole_array.h"

namespace stopline::app {

/// The last clause of `array` and `whole-array`: "csv FILE", "npy FILE" or "png FILE".
struct ArrayExport {
    enum class Format { None, Csv, Npy, Png };
    /// This callback gets the percentage written, and cancels by returning false.
    using Proceed = std::function<bool(int)>;

    Format format = Format::None;
    QString path{};

    [[nodiscard]] static bool isNamedIn(QString text);
    /// Removes the clause from the text of a command.
    [[nodiscard]] static Result<ArrayExport> take(QString& text);

    /// These return a line for the user, or none. An existing file is replaced only on success. Any thread
    /// may call them.
    [[nodiscard]] Result<QString> write(const replay::Arrays& arrays, const Proceed& proceed) const;
    [[nodiscard]] Result<QString> write(const replay::WholeArray& whole, const Proceed& proceed) const;
};

} // namespace stopline::app
