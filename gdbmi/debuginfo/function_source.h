// The definitions of small C and C++ functions, as their source files have them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::debuginfo {

struct FunctionText {
    using Tokens = std::vector<std::string>;

    std::string name;
    int firstLine = 0; ///< of the name
    int lastLine = 0;
    Tokens parameters = {};                ///< their names; empty for one without
    std::vector<Tokens> initialisers = {}; ///< the arguments in a constructor's list
    std::vector<Tokens> statements = {};   ///< without semicolons, braces and assertions
    bool branches = false;                 ///< it has blocks, conditions or loops

    /// The expression of a body that is one return statement. Otherwise it is empty.
    [[nodiscard]] Tokens returned() const;
    /// It only hands values on: a getter, a setter, an assignment operator, or a constructor that copies its
    /// arguments.
    [[nodiscard]] bool isAccessor() const;
};

/// A C or C++ file, without comments and the contents of literals.
class FunctionSource {
  public:
    /// A file that cannot be read defines nothing.
    [[nodiscard]] static FunctionSource read(const std::string& path);
    explicit FunctionSource(std::string_view text);

    /// `name` is as in the debug information. The column counts from 1, and can be 0 if it is unknown.
    /// Nothing for a mere declaration, a long function, or one in which the preprocessor has a say.
    [[nodiscard]] std::optional<FunctionText> functionAt(int line, int column, std::string_view name) const;

  private:
    struct Token {
        std::string text;
        int line = 0;
        int column = 0;
    };
    /// The position of the parenthesis that opens the parameters.
    [[nodiscard]] std::optional<std::size_t> findHead(int line, int column, std::string_view name) const;

    std::vector<Token> m_tokens;
};

/// Reads each file once.
class FunctionSources {
  public:
    [[nodiscard]] const FunctionSource& of(const std::string& path);

  private:
    std::map<std::string, FunctionSource> m_files;
};

} // namespace stopline::debuginfo
