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
    int firstLine = 0; ///< This line has the function's name.
    int lastLine = 0;
    Tokens parameters = {};                ///< These are their names. An unnamed parameter has an empty one.
    std::vector<Tokens> initialisers = {}; ///< These are the arguments in a constructor's initialiser list.
    std::vector<Tokens> statements = {};   ///< They lack semicolons, braces and assertions.
    bool branches = false;                 ///< The body has blocks, conditions or loops.
    Tokens body = {};                      ///< These are all tokens between its braces, except assertions.

    /// The expression of a body that is one return statement. Otherwise it is empty.
    [[nodiscard]] Tokens returned() const;
    /// Returns true if the function only passes values on: a getter, a setter, an assignment operator, or a
    /// constructor that copies its arguments.
    [[nodiscard]] bool isAccessor() const;
};

/// A C or C++ file, without comments and the contents of literals.
class FunctionSource {
  public:
    /// A file that cannot be read defines nothing.
    [[nodiscard]] static FunctionSource read(const std::string& path);
    explicit FunctionSource(std::string_view text);

    /// `name` is as in the debug information. The column counts from 1, and is 0 if it is unknown. There is
    /// no result for a mere declaration, a long function, or one that depends on the preprocessor.
    [[nodiscard]] std::optional<FunctionText> functionAt(int line, int column, std::string_view name) const;
    /// The default arguments of the last parameters of a declaration or a definition.
    [[nodiscard]] std::vector<FunctionText::Tokens> defaultsAt(int line, int column,
                                                               std::string_view name) const;

  private:
    struct Token {
        std::string text;
        int line = 0;
        int column = 0;
    };
    /// The position of the parenthesis that opens the parameters.
    [[nodiscard]] std::optional<std::size_t> findHead(int line, int column, std::string_view name) const;
    /// The tokens from that parenthesis on. They end early at a directive.
    [[nodiscard]] FunctionText::Tokens tokensFrom(std::size_t head) const;

    std::vector<Token> m_tokens;
};

/// A cache that reads each file once. The references that it returns are valid as long as the cache.
class FunctionSources {
  public:
    [[nodiscard]] const FunctionSource& of(const std::string& path);

  private:
    std::map<std::string, FunctionSource> m_files;
};

} // namespace stopline::debuginfo
