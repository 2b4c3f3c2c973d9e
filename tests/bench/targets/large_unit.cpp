// A unit full of templates. Many unused copies of it make a program with much debug information.
#include <iostream>
#include <map>
#include <regex>
#include <unordered_map>

static std::map<std::string, std::vector<double>> table;

bool matches(const std::string& text, const std::string& pattern) {
    table[text].push_back(1);
    return std::regex_match(text, std::regex(pattern));
}
