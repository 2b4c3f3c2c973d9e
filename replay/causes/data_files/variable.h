// The named arrays of a self-describing file. All functions throw std::runtime_error with a reason for the
// user.
#pragma once

#include "gdbmi/agent/protocol/data_file_protocol.h"

#include <functional>
#include <map>
#include <optional>
#include <span>

namespace stopline::data_files {

using Indices = std::vector<std::uint64_t>;

struct Variable {
    std::string name;
    Element::Type type = Element::Type::None; ///< None: it cannot be read as numbers
    Indices shape = {};
    bool fillsWithNan = false;
    std::function<bool(const Indices& start, const Indices& count, double* values)> readBlock = {};

    [[nodiscard]] std::uint64_t length() const;
    [[nodiscard]] Indices indicesOf(std::uint64_t position) const;
    /// At least one value from a position below length() on. Equal shapes give equal pieces.
    [[nodiscard]] std::vector<double> readPiece(std::uint64_t position) const;
    [[nodiscard]] Element elementAt(std::uint64_t position) const;
};

/// Texts are left out. The file stays open until the program ends.
using Variables = std::map<std::string, Variable>;

/// Nothing for a raw file.
[[nodiscard]] std::optional<Variables> openVariables(const std::string& path);
[[nodiscard]] Variables openHdf5(const std::string& path);
[[nodiscard]] Variables openNetcdf(const std::string& path);

/// "[3,10,7]"; empty for a scalar.
[[nodiscard]] std::string indexText(const Indices& indices);

} // namespace stopline::data_files
