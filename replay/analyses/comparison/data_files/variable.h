// The named arrays of a self-describing file. All functions throw std::runtime_error with a reason for the
// user.
#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <functional>
#include <map>
#include <optional>
#include <span>

namespace stopline::data_files {

using Indices = std::vector<std::uint64_t>;

struct Variable {
    enum class Role : std::uint8_t { Data, Attribute, Link };

    std::string name; ///< The name of an attribute has the form "temp@units".
    Role role = Role::Data;
    Element::Type type = Element::Type::None; ///< None means that it cannot be read as numbers.
    bool isText = false;
    Indices shape = {};         ///< The slowest axis first.
    bool isColumnMajor = false; ///< The user's indices have the reverse order.
    std::vector<double> fills = {};
    double factor = 1; ///< `factor`, `offset` and `quantum` describe packed data.
    double offset = 0;
    double quantum = 0;
    std::function<bool(const Indices& start, const Indices& count, double* values)> readBlock = {};
    /// Reads all of it, for data that doubles cannot hold. It is null if the type has pointers.
    std::function<std::string()> readBytes = {};

    /// Returns a text such as "temp[3,10,7]".
    [[nodiscard]] std::string textAt(Indices indices) const;
    [[nodiscard]] std::uint64_t positionOf(const Indices& indices) const;
    [[nodiscard]] std::uint64_t length() const;
    [[nodiscard]] Indices indicesOf(std::uint64_t position) const;
    /// Returns at least one value from a position below length() on. Equal shapes give equal pieces.
    [[nodiscard]] std::vector<double> readPiece(std::uint64_t position, std::uint64_t most = 1 << 17) const;
    [[nodiscard]] Element elementAt(std::uint64_t position) const;
};

/// The file stays open until the program ends.
using Variables = std::map<std::string, Variable>;

/// Returns nothing for a raw file.
[[nodiscard]] std::optional<Variables> openVariables(const std::string& path);
[[nodiscard]] Variables openHdf5(const std::string& path);
[[nodiscard]] Variables openNetcdf(const std::string& path);

/// Returns nothing unless the file is one array of plain numbers.
[[nodiscard]] std::optional<Variables> openNpy(const std::string& path);
[[nodiscard]] bool isNpy(const std::string& path);
inline constexpr std::string_view kNpyVariable = "data";

/// Returns a flat attribute whose values have been read.
[[nodiscard]] Variable attributeOf(const std::string& name, Element::Type type, std::vector<double> values);

} // namespace stopline::data_files
